import type { Sequence } from '@haptic/collections';
import type { RenderOutput } from '../output.ts';
import type { ListName, Run } from './declared.ts';
import { limits } from './limits.ts';
import { SiteError } from './site-error.ts';
import type { StepCounter } from './step-counter.ts';

/** Overhead that each declaration adds to the render's output and step limits, besides its text. */
const DECLARATION = 64;
const DECLARATION_STEPS = 16;

/** A checkpoint in the declaration log, used to capture what a part of a template declares. */
export interface Mark {
  readonly runs: number;
  readonly written: number;
  readonly steps: number;
}

/**
 * The cached text and declarations of a part of a template. Reusing it counts `written` and `steps` towards the render's limits again,
 * so that a render passes or fails alike with and without the cache.
 */
export interface Kept {
  readonly text: string;
  readonly runs: readonly Run[];
  readonly written: number;
  readonly steps: number;
}

/** The declarations of a render in order, counted towards its limits. */
export class DeclarationLog {
  readonly runs: Run[] = [];
  readonly #rt: StepCounter & { steps: number };
  /** For each output list, the array that new declarations are appended to. Reset by `mark` and when cached declarations are replayed. */
  #open: Map<Run['list'], unknown[]> | undefined;
  #written = 0;

  constructor(rt: StepCounter & { steps: number }) {
    this.#rt = rt;
  }

  add<K extends ListName>(list: K, item: RenderOutput[K][number]): void {
    this.#append(list, item);
  }

  #append(list: Run['list'], item: unknown): void {
    const open = (this.#open ??= new Map<Run['list'], unknown[]>()).get(list);
    if (open !== undefined) return void open.push(item);
    const items = [item];
    this.#open.set(list, items);
    this.runs.push({ list, items });
  }

  addToFile<K extends 'entries' | 'crtLines'>(
    list: K,
    file: string,
    items: Sequence<RenderOutput[K][number]>,
  ): void {
    const lists = [list, `${list} ${file}`] as const;
    if (items.length === 1) for (const name of lists) this.#append(name, items.at(0));
    else if (items.length > 1) this.#addRuns(lists.map((name) => ({ list: name, items })));
  }

  /** Charges declarations, whose texts total `length` characters, to the render's limits. */
  count(length: number, site: number, declarations = 1): void {
    this.#charge(DECLARATION_STEPS * declarations, length + DECLARATION * declarations, site);
  }

  #charge(steps: number, written: number, site: number): void {
    this.#written += written;
    this.#rt.charge(steps, site);
    if (this.#written <= limits.output) return;
    throw new SiteError(site, `all that is written becomes longer than ${limits.output} characters`);
  }

  mark(): Mark {
    this.#open = undefined;
    return { runs: this.runs.length, written: this.#written, steps: this.#rt.steps };
  }

  since({ runs, written, steps }: Mark, text: string): Kept {
    this.#open = undefined;
    return {
      text,
      runs: this.runs.slice(runs),
      written: this.#written - written,
      steps: this.#rt.steps - steps,
    };
  }

  /** Rewinds the log to a checkpoint and replays the cached result `kept`, which must count at least the rewound output and steps. */
  replace({ runs, written, steps }: Mark, kept: Kept, site: number): void {
    this.runs.length = runs;
    this.#written = written;
    this.#rt.steps = steps;
    this.repeat(kept, site);
  }

  repeat({ runs, written, steps }: Kept, site: number): void {
    this.#charge(steps, written, site);
    this.#addRuns(runs);
  }

  #addRuns(runs: readonly Run[]): void {
    this.#open = undefined;
    for (const run of runs) this.runs.push(run);
  }
}
