import { MAIN_CONFIG, mainSections, type Backend, type Rendered } from '@haptic/core/contract';
import { canonicalJson } from '@haptic/core/tools';
import { ChunkedList } from '../lists/chunked-list.ts';
import { listOf } from '../lists/lazy-arrays.ts';
import { changesIn, splices, type Equality } from '../lists/splices.ts';
import { keyOfRow } from '../lists/table.ts';
import type { BuiltSection } from './backend-section.ts';
import { filesDigest, idsOf } from './digests.ts';
import { byPath, contentsOf, fileSet, type Contents } from './file-set.ts';
import { mainText } from './main-text.ts';
import type { PlanMemo } from './memo.ts';
import { planOf, rowListOf } from './plan-of.ts';
import { noteProfileUse, profileUse } from './retained-profiles.ts';

/**
 * Whether a pod that runs `before` has all files, such as CAs, that the servers of `next` refer to. Assumed if each of these servers has
 * the same keywords as some server of `before`. If `before` has no servers, no keyword may contain a `/`.
 */
function areUsual(next: Backend, before: Backend): boolean {
  const usual = new Set(before.servers.map(({ keywords }) => keywords.join(' ')));
  return next.servers.every(
    ({ keywords }) =>
      usual.has(keywords.join(' ')) || (usual.size === 0 && !keywords.some((word) => word.includes('/'))),
  );
}

/** Whether only the servers of the backend changed, and they can change at run time. */
function differsInServers(next: Backend, before: Backend): boolean {
  if (next.servers === before.servers) return false;
  const rest = ({ profile, mode, guid, shape, directives, spareFor }: Backend): string =>
    canonicalJson({ profile, mode, guid, shape, directives, spareFor });
  const isFixed = next.serversReason !== undefined || before.serversReason !== undefined;
  const isMoved = canonicalJson(next.servers) !== canonicalJson(before.servers);
  return !isFixed && isMoved && rest(next) === rest(before) && areUsual(next, before);
}

/** The file contents of a render. They are rebuilt from its text if another plugin created or changed the render. */
function contentsIn({ plan, files }: Rendered): Contents {
  const known = contentsOf(files);
  if (known && splices(known.main.sections, listOf(plan, 'sections')).length === 0) return known;
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  const built = Array.from(mainSections({ plan, files }), ({ section, bytes }) => ({
    section,
    text: decoder.decode(bytes),
  }));
  return { main: mainText(ChunkedList.of(built.slice(1))), piecesOf: (path) => [files.read(path)] };
}

/** Copies `before`, replacing each item by its counterpart in `next` where `isWanted` accepts the change. */
function takenFrom<T>(
  before: ChunkedList<T>,
  next: ChunkedList<T>,
  equality: Equality<T>,
  isWanted: (now: T, old: T) => boolean,
): { readonly items: ChunkedList<T>; readonly keys: ReadonlySet<unknown> } {
  const changed = splices(before, next, equality);
  const offered = new Map(changesIn(changed).added.map((item) => [equality.keyOf(item), item]));
  const edits = changed.flatMap(({ at, removed }) =>
    removed.flatMap((old, index) => {
      const now = offered.get(equality.keyOf(old));
      return now !== undefined && isWanted(now, old) ? { at: at + index, removed: [old], added: [now] } : [];
    }),
  );
  return { items: before.spliced(edits), keys: new Set(changesIn(edits).added.map(equality.keyOf)) };
}

const ROWS: Equality<readonly [string, Backend]> = {
  keyOf: keyOfRow,
  same: ([, a], [, b]) => a.digest === b.digest,
};

const SECTIONS: Equality<BuiltSection> = {
  keyOf: ({ section }) => `${section.kind} ${section.name}`,
  same: (a, b) => a.section.digest === b.section.digest,
};

/** An endpoints-only render is never validated, so no line needs to be traced to a template. */
const locate = (): undefined => undefined;

/**
 * Returns the render `before` with the servers of `next`, in backends that are otherwise equal. This keeps the endpoints current on a pod
 * that must not reload to `next` yet. Undefined if no endpoints changed.
 */
export function withEndpoints(before: Rendered, next: Rendered, memo: PlanMemo): Rendered | undefined {
  const { plan } = before;
  const moved = takenFrom(
    rowListOf(plan, 'backends'),
    rowListOf(next.plan, 'backends'),
    ROWS,
    ([, now], [, old]) => differsInServers(now, old),
  );
  if (moved.keys.size === 0) return undefined;
  const contents = contentsIn(before);
  const isMoved = ({ section }: BuiltSection): boolean =>
    section.kind === 'backend' && moved.keys.has(section.name);
  const built = takenFrom(contents.main.built, contentsIn(next).main.built, SECTIONS, isMoved);
  const main = mainText(built.items, contents.main);
  const others = plan.files.toSpliced(byPath(plan.files).placeOf(MAIN_CONFIG), 1);
  memo.filesDigest = filesDigest(others, memo.filesDigest);
  const files = fileSet(others, { ...contents, main });
  const { schema, profiles, maps, crtLists, binds, k8sResources, statuses, events } = plan;
  const kept = { schema, profiles, maps, crtLists, binds, k8sResources, statuses, events };
  const made = planOf(
    { ...kept, ...idsOf(main.textId, memo.filesDigest, plan), files: files.entries },
    {
      sections: main.sections,
      backends: moved.items,
      certificates: rowListOf(plan, 'certificates'),
      caFiles: rowListOf(plan, 'caFiles'),
    },
  );
  noteProfileUse(made, profileUse(plan));
  return Object.freeze({ plan: made, files, locate });
}
