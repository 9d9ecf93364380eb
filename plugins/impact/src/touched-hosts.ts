import { isDeepStrictEqual } from 'node:util';
import { chunksOf, rowChunksOf, type Backend, type Chunks, type RenderPlan } from '@haptic/core/contract';
import type { Served } from '@haptic/inspect/why';
import { coveringKeys, type Table } from '@haptic/routing';

/** The hosts for which two renders may answer differently. It may name too many, and never too few. */
export interface TouchedHosts {
  /** Keys as in `hosts.map`: `shop.test`, `~.shop.test`, `*.shop.test`, or `*` for all hosts. */
  readonly keys: ReadonlySet<string>;
  /** @param host In lower case, without a port. */
  has(host: string): boolean;
}

/** The maps that the walk reads by host. */
const BY_HOST = ['hosts', 'secure-hosts', 'tls-hosts', 'gateway-streams'];

/** Renders share their unchanged parts, so this compares pointers. */
export function touchedHosts(before: Served, after: Served): TouchedHosts {
  const keys = new Set(touchedKeys(before, after));
  return {
    keys,
    has: (host) => keys.size > 0 && coveringKeys({ kind: 'exact', name: host }).some((key) => keys.has(key)),
  };
}

function* touchedKeys(before: Served, after: Served): Generator<string> {
  if (before.input.config !== after.input.config) return yield '*';
  if (changedEntries(before, after, 'default-backend').length > 0) return yield '*';
  const backends = changedBackends(before, after);
  if (backends.has(after.lookup('default-backend', '_404')?.value ?? '')) return yield '*';
  for (const map of BY_HOST) yield* changedEntries(before, after, map).map(hostKeyIn);
  yield* changedServerNames(before.plan, after.plan);
  const tables = changedTables(before, after);
  if (backends.size > 0) tables.push(...after.tables.filter((table) => usesOneOf(table, backends)));
  for (const { name } of tables) yield hostKeyIn(name);
}

/** The names that get another certificate. The first one of a list serves all names without their own. */
function* changedServerNames(before: RenderPlan, after: RenderPlan): Generator<string> {
  const [had, has] = unshared(rowChunksOf(before, 'certificates'), rowChunksOf(after, 'certificates'));
  const former = new Map(had);
  const renewed = new Set(
    has.flatMap(([path, now]) => (former.has(path) && !isDeepStrictEqual(former.get(path), now) ? path : [])),
  );
  for (const [path, next] of Object.entries(after.crtLists)) {
    const old = before.crtLists[path];
    if (old === undefined || (old.digest === next.digest && renewed.size === 0)) continue;
    const [oldLines, lines] = [chunksOf(old, 'lines'), chunksOf(next, 'lines')];
    const [first, formerFirst] = [lines, oldLines].map((chunks) => chunks[0]?.[0]?.certificate ?? '');
    if (first !== formerFirst || renewed.has(first!)) return yield '*';
    const pairs = Map.groupBy(unshared(oldLines, lines).flat(), (line) => JSON.stringify(line));
    const changed = [...pairs.values()].filter(({ length }) => length % 2 === 1).flat();
    if (renewed.size > 0) changed.push(...next.lines.filter(({ certificate }) => renewed.has(certificate)));
    for (const { sni } of changed) yield* sni.length > 0 ? sni.map((name) => name.replace(/^!/, '')) : ['*'];
  }
}

/** A render between the two, such as that of another proposal, leaves equal tables that are not shared. */
function changedTables(before: Served, after: Served): Table[] {
  return Map.groupBy(unshared([before.tables], [after.tables]).flat(), ({ name }) => name)
    .values()
    .flatMap((pair) => (isDeepStrictEqual(pair[0], pair[1]) ? [] : pair))
    .toArray();
}

/** The host in the name of a table, or in the key of a map. */
function hostKeyIn(name: string): string {
  return /^(?:[^/]*\/)?([~*]?[\w.-]*)/.exec(name)![1]!;
}

function usesOneOf({ routes }: Table, names: ReadonlySet<string>): boolean {
  return routes.some(({ backends }) => backends.some(({ name }) => names.has(name)));
}

function changedEntries(before: Served, after: Served, name: string): readonly string[] {
  const [old, next] = [before.map(name), after.map(name)];
  if (old?.digest === next?.digest) return [];
  const [gone, come] = unshared(old ? chunksOf(old, 'entries') : [], next ? chunksOf(next, 'entries') : []);
  const [had, has] = [new Map(gone), new Map(come)];
  return [...had.keys(), ...has.keys()].filter((key) => had.get(key) !== has.get(key));
}

/** The backends that gain their first ready endpoint or lose their last, by the names that routes use. */
function changedBackends(before: Served, after: Served): ReadonlySet<string> {
  const rows = unshared(rowChunksOf(before.plan, 'backends'), rowChunksOf(after.plan, 'backends')).flat();
  const names = new Set(rows.map(([name]) => name));
  for (const served of names.size > 0 ? [before, after] : []) {
    for (const [wanted, spare] of served.map('spares')?.entries ?? [])
      if (names.has(spare)) names.add(wanted);
  }
  return new Set(
    names.values().filter((name) => isReady(before.backend(name)) !== isReady(after.backend(name))),
  );
}

function isReady(backend: Pick<Backend, 'servers'> | undefined): boolean {
  return backend?.servers.some(({ state }) => state === 'ready') ?? false;
}

/** The items that only the first list has, and those that only the second has. */
function unshared<T>(one: Chunks<T>, other: Chunks<T>): [T[], T[]] {
  const [gone, come] = [only(one, other).flat(), only(other, one).flat()];
  return [only(gone, come), only(come, gone)];
}

function only<T>(items: readonly T[], others: readonly T[]): T[] {
  const shared = new Set(others);
  return items.filter((item) => !shared.has(item));
}
