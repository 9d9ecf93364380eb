import { MAIN_CONFIG, type Rendered, type RenderPlan, type Section } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';

interface Piece {
  readonly section: Section;
  readonly text: string;
}

/** Latin-1 maps each byte to one character, so that section lengths in bytes work as string offsets. */
const ENCODING = 'latin1';

function piecesOf({ plan, files }: Rendered): Piece[] {
  const bytes = files.read(MAIN_CONFIG);
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString(ENCODING);
  let at = 0;
  return plan.sections.map((section) => {
    const piece = { section, text: text.slice(at, at + section.length) };
    at += section.length;
    return piece;
  });
}

/** Finds the `bind` lines for an address in the sections that templates wrote. `rest` is the line without the address. */
function bindLines(
  pieces: readonly Piece[],
  address: string,
): { readonly line: string; readonly rest: string }[] {
  return pieces
    .filter(({ section }) => section.kind === 'core')
    .flatMap(({ text }) => text.split('\n'))
    .filter((line) => {
      const [word, bound] = line.trim().split(/\s+/, 2);
      return word === 'bind' && bound === address;
    })
    .map((line) => ({ line, rest: line.replace(address, '') }));
}

/**
 * A copy of the render without the listeners on `addresses`, which a pod cannot bind. A listener whose only change is its address, say from
 * :80 to an occupied :81, stays on :80. Undefined if no listener would remain, or if the pod would lose a bound address without a
 * replacement.
 *
 * @param former The render that the pod runs; undefined if its files are unknown.
 * @param held The addresses that the pod has bound now.
 */
export function withoutBinds(
  next: Rendered,
  addresses: ReadonlySet<string>,
  { former, held }: { readonly former: Rendered | undefined; readonly held: readonly string[] },
): Rendered | undefined {
  const wanted = next.plan.binds.map(({ address }) => address);
  const givenUp = held.filter((address) => !wanted.includes(address));
  if (givenUp.length > 0 && former === undefined) return undefined;
  const formerPieces = former === undefined ? [] : piecesOf(former);
  const formerLines = givenUp.flatMap((address) =>
    bindLines(formerPieces, address).map((line) => ({ ...line, address })),
  );
  const pieces = piecesOf(next);
  const replaced = new Map<string, string>();
  const binds = new Set(wanted);
  for (const address of addresses) {
    if (!binds.delete(address)) continue;
    const lines = bindLines(pieces, address);
    if (lines.length === 0) return undefined;
    for (const { line, rest } of lines) {
      const stays = formerLines.find((other) => other.rest === rest);
      replaced.set(line, stays?.line ?? `# left out: ${line.trim()}`);
      if (stays !== undefined) binds.add(stays.address);
    }
  }
  if (binds.size === 0) return undefined;
  return replaced.size === 0 ? next : rebuilt(next, pieces, replaced, [...binds]);
}

/** Rebuilds the render from the edited sections. Line numbers are preserved, so HAProxy's errors can still be located. */
function rebuilt(
  next: Rendered,
  pieces: readonly Piece[],
  replaced: ReadonlyMap<string, string>,
  binds: readonly string[],
): Rendered {
  const changed = pieces.map((piece): Piece => {
    if (piece.section.kind !== 'core') return piece;
    const lines = piece.text.split('\n');
    if (!lines.some((line) => replaced.has(line))) return piece;
    const text = lines.map((line) => replaced.get(line) ?? line).join('\n');
    const section = { ...piece.section, digest: digestOf(text), length: text.length };
    return { section: Object.freeze(section), text };
  });
  const { plan } = next;
  const textId = digestOf(changed.map(({ section }) => `${section.kind} ${section.digest}`).join('\n'));
  const text = changed.map((piece) => stamped(piece, plan.textId, textId)).join('');
  const bytes = Buffer.from(text, ENCODING);
  const files = plan.files.map((entry) =>
    entry.path === MAIN_CONFIG
      ? Object.freeze({ ...entry, digest: sha256(bytes), size: bytes.byteLength })
      : entry,
  );
  const reduced: RenderPlan = Object.freeze({
    ...plan,
    id: digestOf(`${plan.id} ${textId}`),
    releaseId: digestOf(`${plan.releaseId} ${textId}`),
    textId,
    sections: Object.freeze(changed.map(({ section }) => section)),
    binds: Object.freeze(binds.map((address) => Object.freeze({ address }))),
    files: Object.freeze(files),
  });
  const read = (path: string): Uint8Array => (path === MAIN_CONFIG ? bytes : next.files.read(path));
  return Object.freeze({ ...next, plan: reduced, files: Object.freeze({ entries: reduced.files, read }) });
}

/** Replaces the config digest if this is the haproxy.cfg section that embeds it. Digests have one length, so offsets stay valid. */
function stamped({ section, text }: Piece, before: string, textId: string): string {
  return section.kind === 'stamp' ? text.replace(before, textId) : text;
}

function digestOf(text: string): string {
  return sha256(Buffer.from(text, ENCODING));
}
