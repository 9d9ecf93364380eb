import { BlockList, isIP } from 'node:net';
import type { KubeConfig } from './file.ts';

/**
 * The proxy between this process and the API server: `proxy-url` of the cluster, else that of the environment. As in Go,
 * `HTTPS_PROXY` is for https alone, and the environment's proxy is not used for loopback addresses.
 *
 * @throws Error for a `proxy-url` that client-go refuses
 */
export function proxyOf({ server, cluster, environment }: KubeConfig): URL | undefined {
  const own = cluster['proxy-url'];
  if (own !== undefined) return parseProxy(own, 'proxy-url');
  const url = new URL(server);
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const proxy = environment[name] || environment[name.toLowerCase()];
  if (!proxy || isExempt(url, environment['NO_PROXY'] || environment['no_proxy'] || '')) return undefined;
  return parseProxy(/^\w+:\/\//.test(proxy) ? proxy : `http://${proxy}`, name);
}

function parseProxy(text: string, source: string): URL {
  const proxy = URL.canParse(text) ? new URL(text) : undefined;
  if (proxy !== undefined && ['http:', 'https:', 'socks5:'].includes(proxy.protocol)) return proxy;
  // The error does not quote the URL, which may hold a password.
  throw new Error(`${source}: expected a URL that begins with http://, https:// or socks5://`);
}

/** Whether `NO_PROXY` has the server: a domain with its subdomains, an address or a network, each with an optional port; `*` is all. */
function isExempt(url: URL, noProxy: string): boolean {
  const host = url.hostname.replace(/^\[|\]$/g, '').toLowerCase();
  const port = url.port || (url.protocol === 'https:' ? '443' : '80');
  if (host === 'localhost' || isWithin(host, '127.0.0.0/8') || isWithin(host, '::1/128')) return true;
  const entries = noProxy
    .toLowerCase()
    .split(',')
    .map((entry) => entry.trim());
  return entries.some((entry) => {
    if (entry === '*' || isWithin(host, entry)) return true;
    const [, bracketed, plain, wantedPort] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(entry) ?? [];
    const name = bracketed ?? plain ?? entry;
    if (name === '' || (wantedPort !== undefined && wantedPort !== port)) return false;
    if (isIP(name) !== 0) return isWithin(host, `${name}/${isIP(name) === 4 ? 32 : 128}`);
    const domain = name.replace(/^\*/, '');
    return domain.startsWith('.') ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
  });
}

function isWithin(host: string, network: string): boolean {
  const [address = '', bits = ''] = network.split('/');
  if (isIP(host) === 0 || isIP(address) === 0 || !/^\d+$/.test(bits)) return false;
  const list = new BlockList();
  const family = (ip: string) => (isIP(ip) === 4 ? 'ipv4' : 'ipv6');
  list.addSubnet(address, Number(bits), family(address));
  return list.check(host, family(host));
}
