import { joined } from '../../lists/splices.ts';
import type { CrtLineDeclaration, EntryDeclaration, RenderOutput } from '../output.ts';

export type ListName = Exclude<keyof RenderOutput, 'requests'>;

/** A batch of consecutive declarations for one list of the render output. Cached batches are reused without copying. */
export interface Run {
  /** The target list. Map entries and crt-list lines go into two: the overall list and that of their file. */
  readonly list: ListName | `entries ${string}` | `crtLines ${string}`;
  readonly items: readonly unknown[];
}

function itemsOf(runs: readonly Run[] = []): readonly never[] {
  return joined(runs.map(({ items }) => items)) as readonly never[];
}

function byList(runs: readonly Run[]): ReadonlyMap<Run['list'], readonly Run[]> {
  return Map.groupBy(runs, ({ list }) => list);
}

/** Merges the batches of declarations into one for each output list. */
export function merged(runs: readonly Run[]): readonly Run[] {
  return Array.from(byList(runs), ([list, parts]) => ({ list, items: itemsOf(parts) }));
}

const RUNS = Symbol('runs');
type WithRuns = RenderOutput & { readonly [RUNS]?: ReturnType<typeof byList> };

/** A lazy getter for a combined list, such as the entries of all maps. Lazy because planning reads only the lists of single files. */
function joinedOnUse(list: ListName): PropertyDescriptor {
  const known = new WeakMap<WithRuns, readonly unknown[]>();
  return {
    enumerable: true,
    get(this: WithRuns) {
      if (!known.has(this)) known.set(this, itemsOf(this[RUNS]!.get(list)));
      return known.get(this);
    },
  };
}

const LAZY = { entries: joinedOnUse('entries'), crtLines: joinedOnUse('crtLines') };

export function outputOf(
  runs: readonly Run[],
  requests: NonNullable<RenderOutput['requests']>,
): RenderOutput {
  const lists = byList(runs);
  const output: Omit<RenderOutput, keyof typeof LAZY> = {
    pieces: itemsOf(lists.get('pieces')),
    files: itemsOf(lists.get('files')),
    certificates: itemsOf(lists.get('certificates')),
    binds: itemsOf(lists.get('binds')),
    k8sResources: itemsOf(lists.get('k8sResources')),
    statuses: itemsOf(lists.get('statuses')),
    events: itemsOf(lists.get('events')),
    ...(requests.length > 0 && { requests }),
  };
  return Object.defineProperties(output, { ...LAZY, [RUNS]: { value: lists } }) as RenderOutput;
}

/** The declarations grouped by file; undefined if another template engine produced the output. */
function byFile({ [RUNS]: lists }: WithRuns, prefix: string): Map<string, readonly never[]> | undefined {
  if (lists === undefined) return undefined;
  const files = new Map<string, readonly never[]>();
  for (const [list, runs] of lists)
    if (list.startsWith(prefix)) files.set(list.slice(prefix.length), itemsOf(runs));
  return files;
}

export function entriesByMap(output: RenderOutput): Map<string, readonly EntryDeclaration[]> {
  return byFile(output, 'entries ') ?? Map.groupBy(output.entries, ({ map }) => map);
}

export function linesByCrtList(output: RenderOutput): Map<string, readonly CrtLineDeclaration[]> {
  return byFile(output, 'crtLines ') ?? Map.groupBy(output.crtLines, ({ list }) => list);
}
