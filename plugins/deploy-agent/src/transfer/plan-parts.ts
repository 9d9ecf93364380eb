import { z } from 'zod';
import { chunksOf, rowChunksOf, type Chunks, type RenderPlan } from '@haptic/core/contract';

/** A list element of a plan, or a `[name, value]` entry of one of its records. */
export type Row = object;

/** A list in a plan that grows with the number of routes. */
export interface PlanPart {
  readonly name: string;
  readonly rows: Chunks<Row>;
  readonly keyOf: (row: Row) => string;
  /** The form in which a row is stored, if it is not stored whole. */
  readonly stored?: (row: Row) => Row;
}

const LARGE = ['backends', 'certificates', 'caFiles'] as const;
const BY_NAME = ['profiles', ...LARGE] as const;
const keyOfEntry = (row: Row): string => (row as readonly [string, unknown])[0];

/** Splits a plan into its lists, each of which is stored in chunks. */
export function* planParts(plan: RenderPlan): Iterable<PlanPart> {
  const { schema, id, releaseId, textId, binds, profiles, maps, crtLists, files } = plan;
  // Omit Kubernetes resources, statuses and Events: a stored plan is only used to compute the next deployment.
  const head = { schema, id, releaseId, textId, binds, k8sResources: [], statuses: [], events: [] };
  const tables = { maps: without(maps, 'entries'), crtLists: without(crtLists, 'lines') };
  yield { name: 'head', rows: [[{ ...head, ...tables }]], keyOf: () => '' };
  yield {
    name: 'sections',
    rows: chunksOf(plan, 'sections'),
    keyOf: (row) => (row as { readonly name: string }).name,
    stored: withoutObjects,
  };
  yield { name: 'files', rows: [files], keyOf: (row) => (row as { readonly path: string }).path };
  yield { name: 'profiles', rows: [Object.entries(profiles)], keyOf: keyOfEntry };
  for (const name of LARGE) yield { name, rows: rowChunksOf(plan, name), keyOf: keyOfEntry };
  for (const [path, map] of Object.entries(maps))
    yield { name: `entries ${path}`, rows: chunksOf(map, 'entries'), keyOf: keyOfEntry };
  for (const [path, { lines }] of Object.entries(crtLists)) {
    yield {
      name: `lines ${path}`,
      rows: [lines],
      keyOf: (row) => {
        const { certificate, sni } = row as { readonly certificate: string; readonly sni: readonly string[] };
        return `${certificate} ${sni.join(' ')}`;
      },
    };
  }
}

/** Drops a backend's references to Kubernetes objects. There may be thousands, and the plan diff does not read them. */
function withoutObjects(row: Row): Row {
  const section = row as RenderPlan['sections'][number];
  return { ...section, provenance: { ...section.provenance, objects: [] } };
}

/** Copies each table without `field`. Avoids reading that field, which may be a getter that builds a long list. */
function without(tables: Readonly<Record<string, object>>, field: string): Record<string, object> {
  const rest = (table: object): object =>
    Object.fromEntries(
      Object.keys(table)
        .filter((key) => key !== field)
        .map((key) => [key, Reflect.get(table, key)]),
    );
  return Object.fromEntries(Object.entries(tables).map(([path, table]) => [path, rest(table)]));
}

const chunkSchema = z.object({ name: z.string(), rows: z.array(z.unknown()) });
const headSchema = z.object({
  maps: z.record(z.string(), z.looseObject({})),
  crtLists: z.record(z.string(), z.looseObject({})),
});

/** Joins the parts to a plan, whose fields the caller must check. @throws when they are not parts of a plan. */
export function joinParts(chunks: readonly unknown[]): unknown {
  const rows = new Map<string, unknown[]>();
  for (const chunk of chunks) {
    const { name, rows: more } = chunkSchema.parse(chunk);
    const all = rows.get(name) ?? [];
    for (const row of more) all.push(row);
    rows.set(name, all);
  }
  const of = (name: string): readonly unknown[] => rows.get(name) ?? [];
  const byName = (name: string): object =>
    Object.fromEntries(z.array(z.tuple([z.string(), z.unknown()])).parse(of(name)));
  const [head] = of('head');
  const { maps, crtLists } = headSchema.parse(head);
  return {
    ...(head as object),
    sections: of('sections'),
    files: of('files'),
    ...Object.fromEntries(BY_NAME.map((name) => [name, byName(name)])),
    maps: filled(maps, (path) => ({ entries: of(`entries ${path}`) })),
    crtLists: filled(crtLists, (path) => ({ lines: of(`lines ${path}`) })),
  };
}

function filled(tables: Readonly<Record<string, object>>, rows: (path: string) => object): object {
  return Object.fromEntries(
    Object.entries(tables).map(([path, table]) => [path, { ...table, ...rows(path) }]),
  );
}
