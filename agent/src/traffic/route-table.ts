import { LabelsFile, readLabels } from './labels-file.ts';
import { NONE } from './record.ts';
import { detached, RouteCounts } from './route-counts.ts';

const OVERFLOW = 'overflow';
const FIXED = new Map([
  [NONE, readLabels('')],
  [OVERFLOW, readLabels('Overflow')],
]);
/** The counts of a removed route stay this long, so that a scrape sees its last requests. */
const KEPT_MS = 60_000;
/** The last fifth of the rows is kept for namespaces with few, so that one with many paths cannot push all others into the overflow. */
const [FOR_ALL, FEW_ROWS] = [0.8, 50];

/** The counts of all routes with traffic, by the id of their labels. */
export class RouteTable {
  readonly rows = new Map<string, RouteCounts>();
  maxRoutes = Infinity;
  /** Rows that change get this number. A reader raises it. */
  version = 1;
  /** Records of rows whose labels never came. */
  unnamed = 0;
  #file = new LabelsFile();
  /** HAProxy keeps the entries of removed routes for running requests. */
  #fileBefore = this.#file;
  #needsSweep = false;
  /** HAProxy gets a new route before the agent gets its file. */
  readonly #unlabelled = new Set<string>();
  readonly #ofNamespace = new Map<string, number>();

  setFile(content: Buffer | undefined): void {
    this.#fileBefore = this.#file;
    this.#file = new LabelsFile(content);
    this.#needsSweep = true;
    for (const id of this.#unlabelled) {
      const row = this.rows.get(id)!;
      row.labels = this.#file.labels(id);
      row.version = this.version;
      this.#note(row, 1);
      if (row.labels !== undefined) this.#unlabelled.delete(id);
    }
  }

  /** The row for a record. */
  touch(id: string): RouteCounts {
    const row = this.rows.get(id) ?? this.#add(detached(id));
    row.version = this.version;
    return row;
  }

  /** Removes the rows of routes that have been gone for a while. */
  sweep(nowMs: number): void {
    if (this.#needsSweep) {
      this.#needsSweep = false;
      for (const [id, row] of this.rows) {
        row.missingSince = FIXED.has(id) || this.#file.has(id) ? undefined : (row.missingSince ?? nowMs);
        if (row.missingSince === undefined) continue;
        if (nowMs - row.missingSince < KEPT_MS) this.#needsSweep = true;
        else this.#remove(id, row);
      }
    }
    if (!this.#needsSweep) this.#file.rest();
    this.#fileBefore.rest();
  }

  #remove(id: string, row: RouteCounts): void {
    this.rows.delete(id);
    this.#note(row, -1);
    if (this.#unlabelled.delete(id)) this.unnamed += row.size;
  }

  #note({ labels }: RouteCounts, change: number): void {
    if (labels === undefined) return;
    const count = (this.#ofNamespace.get(labels.namespace) ?? 0) + change;
    if (count > 0) this.#ofNamespace.set(labels.namespace, count);
    else this.#ofNamespace.delete(labels.namespace);
  }

  #add(id: string): RouteCounts {
    const fixed = FIXED.get(id);
    const routes = this.rows.size - Number(this.rows.has(NONE)) - Number(this.rows.has(OVERFLOW));
    if (fixed === undefined && routes >= this.maxRoutes) return this.touch(OVERFLOW);
    const current = fixed ?? this.#file.labels(id);
    const hasMany = (this.#ofNamespace.get(current?.namespace ?? '') ?? 0) >= FEW_ROWS;
    if (fixed === undefined && hasMany && routes >= FOR_ALL * this.maxRoutes) return this.touch(OVERFLOW);
    const row = new RouteCounts(current ?? this.#fileBefore.labels(id));
    this.#note(row, 1);
    if (current === undefined) this.#needsSweep = true;
    if (row.labels === undefined) this.#unlabelled.add(id);
    this.rows.set(id, row);
    return row;
  }
}
