import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { TestNetwork } from '../../cluster/index.ts';
import { onCleanup } from '../../haproxy/cleanup.ts';

/** HTTP servers that start and stop one at a time. Each answers with its address. */
export interface ApplicationPods {
  readonly addresses: readonly string[];
  readonly start: (address: string, port: number) => Promise<void>;
  /** Closes the open connections, too. */
  readonly stop: (address: string, port: number) => Promise<void>;
}

const SERVERS = `
  const servers = new Map();
  process.on('message', ({ action, address, port }) => {
    const [key, done] = [address + ':' + port, () => process.send('done')];
    if (action === 'stop') return servers.get(key).close(done).closeAllConnections();
    const server = require('node:http').createServer((request, response) => response.end(address));
    servers.set(key, server.listen(port, address, done));
  });
`;

export async function applicationPods(addresses: number): Promise<ApplicationPods> {
  const network = await TestNetwork.open(addresses);
  onCleanup(() => network[Symbol.asyncDispose]());
  const [program, args] = network.inside(process.execPath, ['-e', SERVERS]);
  const child = spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  onCleanup(async () => void (child.kill() && (await once(child, 'close'))));
  const ask = (action: string) => async (address: string, port: number) => {
    child.send({ action, address, port });
    await once(child, 'message');
  };
  return { addresses: network.addresses, start: ask('start'), stop: ask('stop') };
}
