/** The wildcard that covers a host. That of a wildcard is the wildcard itself. */
export function wildcardOf(host: string): string {
  return `*${host.slice(host.indexOf('.'))}`;
}

export function isWildcard(host: string): boolean {
  return host.startsWith('*');
}
