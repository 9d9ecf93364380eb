import type { Digest } from '@haptic/core/contract';
import type { Piece } from '../templates/output.ts';
import { buildCore, type BuiltCore } from './core-section.ts';
import type { Problems } from './problems.ts';
import { DefaultsByName } from './proxy-lines.ts';
import { coreDigest } from './retained-profiles.ts';
import { samePiece } from './same-declaration.ts';

/** The sections of haproxy.cfg other than backends, such as `global` and frontends. They change rarely; a change needs a reload. */
export interface Frame {
  readonly cores: ReadonlyMap<Piece, BuiltCore>;
  readonly defaults: DefaultsByName;
  /** Names of the proxies that `{% section %}` blocks declare. */
  readonly names: readonly string[];
  readonly digest: Digest;
  /** The sections called `named defaults …`. They are moved above all other `defaults` sections, which may inherit from them. */
  readonly moved: readonly Piece[];
  readonly movedBefore: Piece | undefined;
}

const isSection = (piece: Piece, prefix: string): boolean =>
  piece.kind === 'section' && piece.name.startsWith(prefix);

/**
 * Hoists `named defaults …` sections above all other `defaults` sections, which may inherit from them. So a library can declare one at any
 * position, and does not depend on the order in the main template, which the operator may have replaced.
 */
function inOrder(
  pieces: readonly Piece[],
): Pick<Frame, 'moved' | 'movedBefore'> & { readonly ordered: readonly Piece[] } {
  const movedBefore = pieces.find((piece) => piece.kind === 'profiles' || isSection(piece, 'defaults'));
  const moved = pieces.filter((piece) => movedBefore && isSection(piece, 'named defaults '));
  const others = pieces.filter((piece) => !moved.includes(piece));
  return { moved, movedBefore, ordered: others.toSpliced(others.indexOf(movedBefore!), 0, ...moved) };
}

export function buildFrame(pieces: readonly Piece[], known: Frame | undefined, problems: Problems): Frame {
  const { ordered, ...order } = inOrder(pieces.filter(({ kind }) => kind !== 'backend'));
  const before = new Map(known?.cores.entries().map(([piece, core]) => [core.section.name, { piece, core }]));
  const built = ordered
    .filter((piece) => piece.kind === 'section')
    .map((piece) => {
      const old = before.get(piece.name);
      return [piece, old && samePiece(old.piece, piece) ? old.core : buildCore(piece, problems)] as const;
    });
  const proxies = built.flatMap(([, core]) => core.proxies);
  const defaults = new DefaultsByName();
  for (const line of proxies) defaults.add(line);
  for (const line of proxies) defaults.check(line, `${line.kind} "${line.name}"`, problems);
  for (const { provenance } of ordered.filter(({ kind }) => kind === 'profiles').slice(1))
    problems.add(provenance, 'this is a second {% profiles %}');
  return {
    ...order,
    cores: new Map(built),
    defaults,
    names: proxies.map(({ name }) => name).filter((name) => name !== ''),
    digest: coreDigest(built.map(([, { section }]) => section)),
  };
}
