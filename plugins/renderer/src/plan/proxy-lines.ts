import { type Provenance, didYouMean } from '@haptic/core/contract';
import type { SectionPiece } from '../templates/output.ts';
import { harmToServers, harmWhenInherited } from './backend-directives.ts';
import type { Problems } from './problems.ts';

/** A proxy that a section declares, recognised by the first words of a line. No other text of a section is parsed. */
export interface ProxyLine {
  readonly kind: 'frontend' | 'backend' | 'listen' | 'defaults';
  /** Empty for an anonymous `defaults`. */
  readonly name: string;
  readonly from?: string;
  readonly provenance: Provenance;
  /** For a `defaults` section: why backends that inherit from it cannot change at run time. */
  readonly harm: BaseHarm;
}

/** Why backends from a `defaults` section cannot change at run time; undefined if they can. */
export interface BaseHarm {
  readonly backend?: string;
  /** Why the servers of these backends cannot change at run time. */
  readonly servers?: string;
}

const PROXY = /^[ \t]*(frontend|backend|listen|defaults)(?:[ \t]+(\S+))?(?:[ \t]+from[ \t]+(\S+))?/;
const EXPLICIT_FROM = /^[ \t]*defaults[ \t]+from[ \t]+(\S+)/;

function parseProxyLine(line: string, provenance: Provenance): ProxyLine | undefined {
  const anonymous = EXPLICIT_FROM.exec(line)?.[1];
  if (anonymous !== undefined) return { kind: 'defaults', name: '', from: anonymous, provenance, harm: {} };
  const found = PROXY.exec(line);
  if (found === null) return undefined;
  const [, kind, name = '', from] = found;
  return { kind: kind as ProxyLine['kind'], name, provenance, harm: {}, ...(from !== undefined && { from }) };
}

/** In a `defaults` section this directive passes `haproxy -c`, but crashes the worker. So the renderer refuses it there. */
const CRASHES_EVERYBODY = /^[ \t]*http-request[ \t]+cache-use\b/;

function harmOf(line: string, consistent: boolean, { name }: ProxyLine): BaseHarm {
  // `compression` in a `defaults` section does not restrict runtime changes: it works in frontends, and backends may have their own.
  if (/^\s*compression\b/.test(line)) return {};
  const backend = harmWhenInherited(line, consistent);
  const servers = harmToServers(line, consistent);
  const place = `${line.trim().split(/\s+/, 2).join(' ')} in defaults "${name}"`;
  return {
    ...(backend !== undefined && { backend: `${place}: ${backend}` }),
    ...(servers !== undefined && { servers: `${place}: ${servers}` }),
  };
}

/** Finds the proxies that the text of a section declares. */
export function proxyLines({ text, provenance }: SectionPiece, problems: Problems): readonly ProxyLine[] {
  const found: ProxyLine[] = [];
  const consistent = /^[ \t]*hash-type[ \t]+consistent\b/m.test(text);
  for (const line of text.split('\n')) {
    const proxy = parseProxyLine(line, provenance);
    if (proxy !== undefined) {
      found.push(proxy);
      if (proxy.from !== undefined || proxy.kind === 'defaults') continue;
      problems.add(
        provenance,
        `${proxy.kind} "${proxy.name}" must name its defaults, "${proxy.kind} ${proxy.name} from …": otherwise it inherits from the last defaults section`,
      );
    }
    const current = found.at(-1);
    if (current?.kind !== 'defaults' || proxy !== undefined) continue;
    if (CRASHES_EVERYBODY.test(line)) {
      problems.add(
        provenance,
        `defaults "${current.name}" must not hold "http-request cache-use": the worker crashes on requests that inherit it; write it in the frontend or backend`,
      );
    }
    found[found.length - 1] = { ...current, harm: { ...harmOf(line, consistent, current), ...current.harm } };
  }
  return found;
}

/** The `defaults` sections by name, with the restrictions on runtime changes that backends inherit. */
export class DefaultsByName {
  readonly #lines = new Map<string, ProxyLine>();
  readonly #harms = new Map<string, BaseHarm>();

  add(line: ProxyLine): void {
    this.#harms.clear();
    if (line.kind === 'defaults') this.#lines.set(line.name, line);
  }

  check(
    proxy: { readonly from?: string; readonly provenance: Provenance },
    what: string,
    problems: Problems,
  ): void {
    if (proxy.from === undefined || this.#lines.has(proxy.from)) return;
    const hint = didYouMean(proxy.from, this.#lines.keys());
    problems.add(proxy.provenance, `${what}: no defaults section is named "${proxy.from}"${hint}`);
  }

  /** Why backends from this section change only by a reload. Includes reasons that the section itself inherits. */
  harm(name: string): BaseHarm {
    const known = this.#harms.get(name);
    if (known !== undefined) return known;
    let harm: BaseHarm = {};
    const seen = new Set<string>();
    let line = this.#lines.get(name);
    while (line !== undefined && !seen.has(line.name)) {
      harm = { ...line.harm, ...harm };
      seen.add(line.name);
      line = line.from === undefined ? undefined : this.#lines.get(line.from);
    }
    if (seen.size > 0) this.#harms.set(name, harm);
    return harm;
  }
}
