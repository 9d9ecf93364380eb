import type { Piece } from '../templates/output.ts';

const isSection = (piece: Piece, prefix: string): boolean =>
  piece.kind === 'section' && piece.name.startsWith(prefix);
const isNamedDefaults = (piece: Piece): boolean => isSection(piece, 'named defaults ');

/**
 * Moves the sections `named defaults …` before all other defaults and the profiles, which may inherit from them. So a library can
 * add one although the operator has replaced the main template.
 */
export function withNamedDefaultsFirst(pieces: readonly Piece[]): readonly Piece[] {
  const named = pieces.filter(isNamedDefaults);
  if (named.length === 0) return pieces;
  const others = pieces.filter((piece) => !isNamedDefaults(piece));
  const place = others.findIndex((piece) => piece.kind === 'profiles' || isSection(piece, 'defaults'));
  return place < 0 ? pieces : others.toSpliced(place, 0, ...named);
}
