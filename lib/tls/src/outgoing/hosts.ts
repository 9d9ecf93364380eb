/** A name, `*.name` for everything below it, or `*` for every public name. */
const PATTERN = /^(?:\*|(?:\*\.)?[a-z0-9_](?:[a-z0-9_.-]*[a-z0-9_])?|\[[0-9a-f:.]+\])$/;

export function isHostPattern(text: string): boolean {
  return PATTERN.test(text);
}

/** Suffixes of internal names: in the cluster, on the machine or in the local network. `*` does not allow them. */
const INTERNAL = ['svc', 'cluster.local', 'local', 'localhost', 'internal', 'intranet', 'home.arpa', 'lan'];

function isBelow(host: string, suffix: string): boolean {
  return host.endsWith(`.${suffix}`);
}

function isInternal(host: string): boolean {
  // A name without dots is internal: in a cluster, the DNS search list expands it to a Service.
  if (!host.includes('.') && !host.startsWith('[')) return true;
  return INTERNAL.some((suffix) => host === suffix || isBelow(host, suffix));
}

function matches(pattern: string, host: string): boolean {
  if (pattern === '*') return !isInternal(host);
  return pattern.startsWith('*.') ? isBelow(host, pattern.slice(2)) : host === pattern;
}

/** Allows hosts by `allowHosts`. */
export class HostRules {
  readonly #patterns: readonly string[];

  constructor(patterns: readonly string[]) {
    this.#patterns = patterns;
  }

  /** Whether `allowHosts` permits the host, which must be normalised as in `URL.hostname`. */
  allows(host: string): boolean {
    const name = host.replace(/\.$/, '');
    return this.#patterns.some((pattern) => matches(pattern, name));
  }
}
