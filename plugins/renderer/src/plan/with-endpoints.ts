import {
  backendOf,
  MAIN_CONFIG,
  mainSections,
  type Backend,
  type FileEntry,
  type Rendered,
  type Server,
} from '@haptic/core/contract';
import { canonicalJson } from '@haptic/core/tools';
import {
  changesIn,
  ChunkedList,
  keyOfRow,
  splices,
  type Equality,
  type SortedTable,
} from '@haptic/collections';
import { listOf } from './lazy-arrays.ts';
import type { BuiltSection } from './backend-section.ts';
import { serversNeedReload } from './diff/servers.ts';
import { filesDigest, idsOf } from './digests.ts';
import { byPath, contentsOf, fileSet, type Contents } from './file-set.ts';
import { mainText } from './main-text.ts';
import type { PlanMemo } from './memo.ts';
import { planOf, rowListOf } from './plan-of.ts';
import { noteProfileUse, profileUse } from './retained-profiles.ts';
import { keywordsOf, serverLine } from './server-line.ts';
import { factsOf } from './text-facts.ts';

/** The keywords of a server for comparison with other servers: `cookie <own name>` is the same on all of them. */
function sharedKeywords({ name, keywords }: Server): string {
  return keywords.map((word, at) => (word === name && keywords[at - 1] === 'cookie' ? '' : word)).join(' ');
}

/**
 * Whether the servers of `next` are safe without `haproxy -c`, on a pod that runs `before` and has these files. Assumed if each server has
 * the same keywords as some server of `before`. If `before` has no servers, each word with a `/` must be one of the files, such as a CA.
 */
function areUsual(next: Backend, before: Backend, files: SortedTable<FileEntry>): boolean {
  const usual = new Set(before.servers.map(sharedKeywords));
  const isMissing = (word: string): boolean => word.includes('/') && !files.has(word);
  return next.servers.every((server) =>
    usual.size === 0 ? !server.keywords.some(isMissing) : usual.has(sharedKeywords(server)),
  );
}

/** Whether only the servers of the backend changed. */
function differsInServers(next: Backend, before: Backend): boolean {
  if (next.servers === before.servers) return false;
  const rest = ({ profile, mode, guid, shape, directives, spareFor }: Backend): string =>
    canonicalJson({ profile, mode, guid, shape, directives, spareFor });
  const isMoved = canonicalJson(next.servers) !== canonicalJson(before.servers);
  return isMoved && rest(next) === rest(before);
}

/** A backend and its section of the main configuration. */
interface BackendWithText {
  readonly backend: Backend;
  readonly built: BuiltSection;
}

/**
 * Omits new servers that only a reload can add, such as those with `agent-check`, so that the other servers can still be drained and
 * removed. Undefined if no server would remain.
 */
function withoutUnaddable(next: BackendWithText, before: Backend): BackendWithText | undefined {
  const { backend, built } = next;
  const names = new Set(before.servers.map(({ name }) => name));
  const servers = backend.servers.filter(
    (one) => names.has(one.name) || keywordsOf(one).reason === undefined,
  );
  if (servers.length === backend.servers.length) return next;
  const lines = backend.servers.map(serverLine).join('');
  // The section ends with its `server` lines, unless another plugin changed the text.
  if (servers.length === 0 || !built.text.endsWith(lines)) return undefined;
  const text = built.text.slice(0, -lines.length) + servers.map(serverLine).join('');
  const facts = factsOf(text);
  return {
    backend: Object.freeze({ ...backend, servers: Object.freeze(servers), digest: facts.digest }),
    built: { section: Object.freeze({ ...built.section, ...facts }), text },
  };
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

/** Copies `before`, replacing each item that differs in `next` by the result of `take`, unless that is undefined. */
function takenFrom<T>(
  before: ChunkedList<T>,
  next: ChunkedList<T>,
  equality: Equality<T>,
  take: (now: T) => T | undefined,
): ChunkedList<T> {
  const changed = splices(before, next, equality);
  const offered = new Map(changesIn(changed).added.map((item) => [equality.keyOf(item), item]));
  const edits = changed.flatMap(({ at, removed }) =>
    removed.flatMap((old, index) => {
      const now = offered.get(equality.keyOf(old));
      const taken = now === undefined ? undefined : take(now);
      return taken === undefined ? [] : { at: at + index, removed: [old], added: [taken] };
    }),
  );
  return before.spliced(edits);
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
 * that must not reload to `next` yet. Server changes that need a reload are left out, since they would hold up all others. Undefined if
 * no endpoints changed.
 */
export function withEndpoints(before: Rendered, next: Rendered, memo: PlanMemo): Rendered | undefined {
  const { plan } = before;
  const contents = contentsIn(before);
  const deployed = byPath(plan.files);
  const moved = new Map<string, readonly [string, Backend]>();
  const sections = takenFrom(contents.main.built, contentsIn(next).main.built, SECTIONS, (built) => {
    const { kind, name } = built.section;
    if (kind !== 'backend') return undefined;
    const [backend, old] = [backendOf(next.plan, name), backendOf(plan, name)];
    if (!backend || !old || !differsInServers(backend, old) || !areUsual(backend, old, deployed))
      return undefined;
    const taken = withoutUnaddable({ backend, built }, old);
    if (!taken || taken.backend.digest === old.digest || serversNeedReload(taken.backend, old))
      return undefined;
    moved.set(name, [name, taken.backend]);
    return taken.built;
  });
  if (moved.size === 0) return undefined;
  const backends = takenFrom(rowListOf(plan, 'backends'), rowListOf(next.plan, 'backends'), ROWS, ([name]) =>
    moved.get(name),
  );
  const main = mainText(sections, contents.main);
  const others = plan.files.toSpliced(deployed.placeOf(MAIN_CONFIG), 1);
  memo.filesDigest = filesDigest(others, memo.filesDigest);
  const files = fileSet(others, { ...contents, main });
  const { schema, profiles, maps, crtLists, binds, k8sResources, statuses, events } = plan;
  const kept = { schema, profiles, maps, crtLists, binds, k8sResources, statuses, events };
  const made = planOf(
    { ...kept, ...idsOf(main.textId, memo.filesDigest, plan), files: files.entries },
    {
      sections: main.sections,
      backends,
      certificates: rowListOf(plan, 'certificates'),
      caFiles: rowListOf(plan, 'caFiles'),
    },
  );
  noteProfileUse(made, profileUse(plan));
  return Object.freeze({ plan: made, files, locate });
}
