import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { InBackground } from '../background.ts';
import { FileTable } from './file-table.ts';
import { fillFolder } from './fill-folder.ts';
import type { Tree } from './tree.ts';
import { makeFolders, makerOf, NEEDED_TREES, type TreeStore } from './tree-store.ts';

/** File sets smaller than this get no spare copies: an apply hard-links all their files into a new folder within a few milliseconds. */
const MANY_FILES = 200;
/** How many files are hard-linked in one step of a background copy, without yielding to applies. */
const BATCH = 16;
const UNFINISHED_COPY = 'agent-copy.new';

export interface SpareTreesOptions {
  readonly trees: TreeStore;
  readonly slowly: InBackground;
  /** Runs the work while no apply runs. */
  readonly betweenApplies: (work: () => void) => Promise<void>;
}

/**
 * Makes spare copies of the applied file tree in the background. Each apply needs a folder with the complete file set: in a spare copy it
 * writes only the changed files, while in a new folder it must also hard-link every unchanged one.
 */
export class SpareTrees {
  readonly #options: SpareTreesOptions;
  readonly #folder: string;
  #source: Tree | undefined;
  #isDone = false;

  constructor(options: SpareTreesOptions) {
    this.#options = options;
    this.#folder = join(options.trees.baseDir, 'trees', UNFINISHED_COPY);
  }

  /** The source and target folders of the copy in progress, which the clean-up of unused file trees must not remove. */
  get inUse(): readonly string[] {
    return this.#source === undefined ? [] : [this.#source.id, UNFINISHED_COPY];
  }

  /**
   * Copies the applied file tree until the agent has `NEEDED_TREES` trees. Does so only once in the life of the process.
   * @throws when a copy cannot be written; applies then create new folders as they need them.
   */
  async provide(): Promise<void> {
    const { trees } = this.#options;
    const source = this.#isDone ? undefined : trees.pointer('current');
    if (source === undefined || source.record.files.size < MANY_FILES) return;
    this.#isDone = true;
    this.#source = source;
    try {
      const own = trees.all().filter(({ id }) => makerOf(id) === 'agent');
      for (let count = own.length; count < NEEDED_TREES; count += 1) await this.#copy(source);
    } finally {
      this.#source = undefined;
      rmSync(this.#folder, { recursive: true, force: true });
    }
  }

  async #copy(source: Tree): Promise<void> {
    const { trees, slowly, betweenApplies } = this.#options;
    const { record } = source;
    makeFolders(this.#folder);
    await slowly(batchesOf(record.files), (files) =>
      fillFolder(join(this.#folder, 'files'), {
        files,
        former: undefined,
        contentOf: () => undefined,
        sourceOf: ({ path }) => `${source.folder}/${path}`,
        durability: trees.durability,
        onFile: () => {},
      }),
    );
    await betweenApplies(() => {
      if (trees.drift(source).length > 0) throw new Error('files changed on the disk');
      trees.stage({ record, contents: new Map(), prepared: this.#folder });
    });
  }
}

function* batchesOf(table: FileTable): Iterable<FileTable> {
  const files = [...table];
  for (let at = 0; at < files.length; at += BATCH) yield FileTable.of(files.slice(at, at + BATCH));
}
