import type { PlanRows, Section } from '@haptic/core/contract';
import { changesIn, ChunkedList, mapSplices, SortedTable, splices, type Splice } from '@haptic/collections';
import type { BackendPiece, Piece } from '../templates/output.ts';
import {
  buildBackend,
  isBackend,
  type BackendMemo,
  type BuiltBackend,
  type BuiltSection,
} from './backend-section.ts';
import type { BuiltCore } from './core-section.ts';
import { buildFrame, type Frame } from './frame.ts';
import type { Problems } from './problems.ts';
import { firstUsers, profilesOf, type BuiltProfiles, type FirstUsers } from './profiles.ts';
import { keptProfiles, type Keeping } from './retained-profiles.ts';
import { PIECES, samePiece } from './same-declaration.ts';

/** All sections of `haproxy.cfg` in order, except the leading `stamp` section with the config digest. */
export interface Layout {
  readonly sections: ChunkedList<BuiltSection>;
  readonly rows: ChunkedList<PlanRows['backends'][number]>;
}

/** The section built from one template declaration; undefined for the `{% profiles %}` placeholder. */
type Built = BuiltCore | BuiltBackend | undefined;

/** The sections of `haproxy.cfg` together with the declarations that they were built from. */
export interface LaidOut extends Layout {
  readonly pieces: ChunkedList<Piece>;
  /** The built section for each item of `pieces`, at the same index. */
  readonly built: ChunkedList<Built>;
  readonly frame: Frame;
  /** The built backends, sorted by name. */
  readonly backends: SortedTable<BuiltBackend>;
  readonly users: FirstUsers;
  readonly profiles: BuiltProfiles;
}

interface LayoutMemo extends BackendMemo {
  /** The sections of haproxy.cfg from the last render in which they had no errors. The next render rebuilds only the changed ones. */
  layout: LaidOut | undefined;
}

const NOTHING: Omit<LaidOut, 'frame' | 'sections' | 'profiles'> = {
  pieces: ChunkedList.empty,
  built: ChunkedList.empty,
  rows: ChunkedList.empty,
  backends: new SortedTable(({ section }) => section.name),
  users: new Map(),
};

/**
 * Builds the changed sections. If a non-backend section changed, all backends are checked again, since they may inherit
 * from it.
 */
function buildPieces(
  pieces: ChunkedList<Piece>,
  memo: LayoutMemo,
  problems: Problems,
): { readonly frame: Frame; readonly edits: readonly Splice<Built>[] } {
  const known = memo.layout ?? NOTHING;
  const changed = splices(known.pieces, pieces, PIECES);
  const { removed, added } = changesIn(changed);
  const keptFrame = removed.concat(added).every(({ kind }) => kind === 'backend')
    ? memo.layout?.frame
    : undefined;
  const frame = keptFrame ?? buildFrame(pieces.toArray(), memo.layout?.frame, problems);
  const backendOf = (piece: BackendPiece): BuiltBackend => {
    const harm = frame.defaults.harm(piece.from);
    const old = known.backends.get(piece.name);
    const isCurrent = old && old.base.backend === harm.backend && old.base.servers === harm.servers;
    const backend =
      isCurrent && samePiece(old.piece, piece) ? old : buildBackend(piece, harm, memo, problems);
    frame.defaults.check(piece, `backend "${piece.name}"`, problems);
    return backend;
  };
  const build = (piece: Piece): Built =>
    piece.kind === 'backend' ? backendOf(piece) : frame.cores.get(piece);
  return {
    frame,
    edits: keptFrame
      ? mapSplices(changed, known.built, build)
      : splices(known.built, pieces.toArray().map(build)),
  };
}

function checkPlaceOfProfiles(built: ChunkedList<Built>, users: FirstUsers, problems: Problems): void {
  const [first] = users.values();
  const place = built.indexOf(undefined);
  if (first === undefined || (place !== -1 && place < built.indexOf(first))) return;
  const fault = place === -1 ? 'a {% profiles %} is needed' : '{% profiles %} must stand';
  for (const { piece, profile } of built.slice(0, place === -1 ? built.length : place).filter(isBackend)) {
    if (profile)
      problems.add(
        piece.provenance,
        `${fault} before backend "${piece.name}": its directives are written there`,
      );
  }
}

/** HAProxy requires unique names across all kinds of proxies. */
function checkNames({ built, frame, backends, profiles }: LaidOut, problems: Problems): void {
  const others = [...frame.names, ...profiles.keys()];
  if (
    !backends.hasRepeats &&
    new Set(others).size === others.length &&
    !others.some((name) => backends.has(name))
  )
    return;
  const proxies = [
    ...built
      .toArray()
      .flatMap<Pick<Section, 'name' | 'provenance'>>((item) =>
        isBackend(item) ? item.section : (item?.proxies ?? []),
      ),
    ...profiles.values().map(({ section }) => section),
  ];
  problems.duplicates(
    proxies.filter(({ name }) => name !== ''),
    ({ name }) => name,
    (name) => `proxy "${name}"`,
  );
}

function sectionsOf(
  built: ChunkedList<Built>,
  frame: Frame,
  profiles: BuiltProfiles,
): ChunkedList<BuiltSection> {
  const moved = frame.moved.map((piece) => frame.cores.get(piece));
  const edits: Splice<BuiltSection | undefined>[] = [
    ...(moved.length > 0
      ? [{ at: built.indexOf(frame.cores.get(frame.movedBefore!)), removed: [], added: moved }]
      : []),
    { at: built.indexOf(undefined), removed: [undefined], added: [...profiles.values()] },
  ];
  let last = -1;
  for (const core of moved)
    edits.push({ at: (last = built.indexOf(core, last + 1)), removed: [core], added: [] });
  return (built as ChunkedList<BuiltSection | undefined>).spliced(
    edits.filter(({ at }) => at !== -1).sort((a, b) => a.at - b.at),
  ) as ChunkedList<BuiltSection>;
}

/** Builds and orders the sections of haproxy.cfg, and checks rules across sections, such as unique proxy names. */
export function layOut(
  pieces: ChunkedList<Piece>,
  keeping: Keeping,
  memo: LayoutMemo,
  problems: Problems,
): LaidOut {
  const { count } = problems;
  const known = memo.layout ?? NOTHING;
  const { frame, edits } = buildPieces(pieces, memo, problems);
  const built = known.built.spliced(edits);
  const { removed, added } = changesIn(edits);
  const changes = { removed: removed.filter(isBackend), added: added.filter(isBackend) };
  const { table: backends, edits: sorted } = known.backends.edit(changes);
  const rows = known.rows.spliced(
    mapSplices(sorted, known.rows, ({ section, record }) => [section.name, record] as const),
  );
  const users = firstUsers(built, changes, known.users);
  const profiles = profilesOf(
    users,
    built.indexOf(undefined) === -1 ? [] : keptProfiles(keeping, frame.digest),
  );
  const sections = sectionsOf(built, frame, profiles);
  const laidOut = { pieces, built, frame, backends, rows, users, profiles, sections };
  checkPlaceOfProfiles(built, users, problems);
  checkNames(laidOut, problems);
  if (problems.count === count) memo.layout = laidOut;
  return laidOut;
}
