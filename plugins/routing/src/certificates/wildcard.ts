/** The wildcard that covers a host: `*.shop.test` for `a.shop.test`. A wildcard is returned unchanged. */
export function wildcardOf(host: string): string {
  return `*${host.slice(host.indexOf('.'))}`;
}

export function isWildcard(host: string): boolean {
  return host.startsWith('*');
}
