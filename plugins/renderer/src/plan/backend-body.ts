import { directiveReason, harmToServers, checkDirective } from './backend-directives.ts';

/** The directives of a backend block, analysed. Many backends share one body. */
export interface Body {
  /** The directive lines, uniformly indented and without comments, so that equal directives give equal texts. */
  readonly text: string;
  /** Errors: directives that a backend block must not contain. */
  readonly refusals: readonly string[];
  /** Why a backend with this body cannot be added at run time; undefined if it can. */
  readonly ownReason: string | undefined;
  /** Why the servers of such a backend cannot change at run time; undefined if they can. */
  readonly serversReason: string | undefined;
}

function serversReason(lines: readonly string[], consistent: boolean): string | undefined {
  for (const line of lines) {
    const harm = harmToServers(line, consistent);
    if (harm !== undefined) return directiveReason(line, harm);
  }
  return undefined;
}

export function readBody(source: string): Body {
  const lines = source
    .split('\n')
    .map((line) => line.trimStart())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const consistent = lines.some((line) => /^hash-type\s+consistent(\s|$)/.test(line));
  const verdicts = lines.map((line) => checkDirective(line, consistent));
  return {
    text: lines.map((line) => `    ${line}\n`).join(''),
    refusals: verdicts.flatMap((verdict) => (verdict.kind === 'refused' ? [verdict.reason] : [])),
    ownReason: verdicts.find((verdict) => verdict.kind === 'own')?.reason,
    serversReason: serversReason(lines, consistent),
  };
}
