import { isIP } from 'node:net';

export function parseNetwork(network: string) {
  const [, address = '', written] = /^([\da-f.:]+)(?:\/(\d+))?$/i.exec(network) ?? [];
  const most = isIP(address) === 4 ? 32 : 128;
  const bits = Number(written ?? most);
  if (isIP(address) === 0 || bits > most) return undefined;
  return { address, bits, family: most === 32 ? 'ipv4' : 'ipv6' } as const;
}
