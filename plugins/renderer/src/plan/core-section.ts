import type { SectionPiece } from '../templates/output.ts';
import type { BuiltSection } from './backend-section.ts';
import { factsOf } from './text-facts.ts';
import type { Problems } from './problems.ts';
import { proxyLines, type ProxyLine } from './proxy-lines.ts';

export interface BuiltCore extends BuiltSection {
  readonly proxies: readonly ProxyLine[];
}

/** Builds a `core` section: one whose text comes unchanged from a `{% section %}` tag. */
export function buildCore(piece: SectionPiece, problems: Problems): BuiltCore {
  const { name, text, provenance } = piece;
  const secret = piece.secret ? { secret: true } : {};
  const section = Object.freeze({
    kind: 'core' as const,
    name,
    ...factsOf(text),
    provenance,
    ...secret,
  });
  return { section, text, proxies: proxyLines(piece, problems) };
}
