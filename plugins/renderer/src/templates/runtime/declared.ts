import { ChunkedList, concatenated, type Sequence } from '@haptic/collections';
import { withLazyArrays } from '../../plan/lazy-arrays.ts';
import type { CrtLineDeclaration, EntryDeclaration, RenderOutput } from '../output.ts';

export type ListName = Exclude<keyof RenderOutput, 'requests'>;

/** A batch of consecutive declarations for one list of the render output. Cached batches are reused without copying. */
export interface Run {
  /** The target list. Map entries and crt-list lines go into two: the overall list and that of their file. */
  readonly list: ListName | `entries ${string}` | `crtLines ${string}`;
  readonly items: Sequence<unknown>;
}

function itemsOf(runs: readonly Run[] = []): Sequence<never> {
  return concatenated(runs.map(({ items }) => items)) as Sequence<never>;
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

export function outputOf(
  runs: readonly Run[],
  requests: NonNullable<RenderOutput['requests']>,
): RenderOutput {
  const lists = byList(runs);
  const all = (list: ListName) => ChunkedList.of(itemsOf(lists.get(list)));
  const output = withLazyArrays(requests.length > 0 ? { requests } : {}, {
    pieces: all('pieces'),
    files: all('files'),
    certificates: all('certificates'),
    binds: all('binds'),
    k8sResources: all('k8sResources'),
    statuses: all('statuses'),
    events: all('events'),
    entries: all('entries'),
    crtLines: all('crtLines'),
  });
  return Object.defineProperty(output, RUNS, { value: lists });
}

/** The declarations grouped by file; undefined if another template engine produced the output. */
function byFile({ [RUNS]: lists }: WithRuns, prefix: string): Map<string, Sequence<never>> | undefined {
  if (lists === undefined) return undefined;
  const files = new Map<string, Sequence<never>>();
  for (const [list, runs] of lists)
    if (list.startsWith(prefix)) files.set(list.slice(prefix.length), itemsOf(runs));
  return files;
}

export function entriesByMap(output: RenderOutput): Map<string, Sequence<EntryDeclaration>> {
  return byFile(output, 'entries ') ?? Map.groupBy(output.entries, ({ map }) => map);
}

export function linesByCrtList(output: RenderOutput): Map<string, Sequence<CrtLineDeclaration>> {
  return byFile(output, 'crtLines ') ?? Map.groupBy(output.crtLines, ({ list }) => list);
}
