import {
  didYouMean,
  formatPosition,
  isJsonObject,
  mergeJson,
  Refused,
  type ConfigSource,
  type JsonObject,
  type Problem,
  type Log,
} from '@haptic/core/contract';
import type { ConfigDocument } from './read-config-file.ts';
import { yieldsTo } from './yielding.ts';
import type { FileTree } from '../files/file-tree.ts';

export interface ConfigFiles {
  /** Shipped libraries, in their order. */
  readonly shipped: readonly ConfigDocument[];
  /** The libraries and configs in the config folder, sorted by path. */
  readonly folder: readonly ConfigDocument[];
}

/** Stands in for the config of a folder that has only libraries. */
const EMPTY: ConfigDocument = { source: { kind: 'config', name: 'default', spec: {} }, where: '', refs: [] };

const isLibrary = ({ source }: ConfigDocument): boolean => source.kind === 'library';

function byName(
  libraries: readonly ConfigDocument[],
  problems: Problem[],
): ReadonlyMap<string, ConfigDocument> {
  const named = new Map<string, ConfigDocument>();
  for (const library of libraries) {
    const { name } = library.source;
    const first = named.get(name);
    if (first === undefined) named.set(name, library);
    else
      problems.push({
        where: library.where,
        message: `library "${name}" is already defined at ${first.where}`,
      });
  }
  return named;
}

/** Libraries in the order of a config's references. */
function resolveRefs(
  config: ConfigDocument,
  libraries: ReadonlyMap<string, ConfigDocument>,
  problems: Problem[],
): readonly ConfigDocument[] {
  return config.refs.flatMap(({ name, revision }, index) => {
    const position = config.source.locate?.(['libraryRefs', index, 'name']);
    const where = position === undefined ? config.where : formatPosition(position);
    const library = libraries.get(name);
    if (library === undefined) {
      problems.push({ where, message: `library "${name}" is missing${didYouMean(name, libraries.keys())}` });
      return [];
    }
    if (library.revision !== undefined && library.revision !== revision) {
      const message = `library "${name}" has revision "${library.revision}" (${library.where}), not "${revision}"`;
      problems.push({ where, message });
    }
    return [library];
  });
}

/** Replaces shipped libraries by libraries of the same name in the folder, so that users can edit a copy. */
function inPlaceOf(
  shipped: readonly ConfigDocument[],
  folder: readonly ConfigDocument[],
): readonly ConfigDocument[] {
  return shipped.map((library) => folder.find((own) => isLibrary(own) && sameName(own, library)) ?? library);
}

/** The folder's documents without the libraries that replaced shipped ones. */
function withoutNames(
  folder: readonly ConfigDocument[],
  shipped: readonly ConfigDocument[],
): readonly ConfigDocument[] {
  const taken = new Set(inPlaceOf(shipped, folder));
  return folder.filter((document) => !taken.has(document));
}

function sameName(a: ConfigDocument, b: ConfigDocument): boolean {
  return a.source.name === b.source.name;
}

/** The order without `libraryRefs`: the shipped libraries, then the folder's library. */
function defaultOrder({ shipped, folder }: ConfigFiles, problems: Problem[]): readonly ConfigDocument[] {
  const own = folder.filter(isLibrary);
  if (own.length > 1) {
    const names = own.map(({ source }) => `"${source.name}"`).join(', ');
    problems.push({
      where: own[0]!.where,
      message: `the order of the libraries ${names} is not known: list all libraries in libraryRefs of an HAProxyTemplateConfig`,
    });
  }
  return [...shipped, ...own];
}

function withSettings(source: ConfigSource, over: JsonObject): ConfigSource {
  const { spec } = source;
  const settings = isJsonObject(spec) ? (spec['settings'] ?? {}) : undefined;
  // Leave a malformed spec or settings unchanged; schema validation reports them.
  if (!isJsonObject(spec) || !isJsonObject(settings)) return source;
  return { ...source, spec: { ...spec, settings: mergeJson(settings, over) } };
}

/**
 * The config set of the files: libraries in their order, the config last.
 * @throws Refused with everything that is missing or ambiguous.
 */
export function assemble({ shipped, folder }: ConfigFiles, settings: JsonObject): readonly ConfigSource[] {
  const problems: Problem[] = [];
  const files = { shipped: inPlaceOf(shipped, folder), folder: withoutNames(folder, shipped) };
  const [config = EMPTY, ...more] = folder.filter((document) => !isLibrary(document));
  for (const { where, source } of more) {
    problems.push({
      where,
      message: `config "${source.name}" is the second one: "${config.source.name}" is at ${config.where}`,
    });
  }
  const named = byName([...files.shipped, ...files.folder.filter(isLibrary)], problems);
  const libraries =
    config.refs.length > 0 ? resolveRefs(config, named, problems) : defaultOrder(files, problems);
  if (problems.length > 0) throw new Refused(problems);
  const sources = libraries.map((library) => {
    const original = shipped.find((one) => one !== library && sameName(one, library));
    return original === undefined ? library.source : { ...library.source, original: original.source };
  });
  return [...sources, withSettings(config.source, settings)];
}

interface FileConfigOptions {
  readonly tree: FileTree<readonly ConfigDocument[]>;
  /** Files of the shipped libraries, in their order. */
  readonly libraries: readonly string[];
  readonly settings: JsonObject;
  readonly log: Log;
}

/** The config set of the files. The last complete set stays in use while the files are incomplete or invalid. */
export class FileConfig {
  readonly #options: FileConfigOptions;
  #sources: readonly ConfigSource[] | undefined;
  #refused: Refused | undefined;

  constructor(options: FileConfigOptions) {
    this.#options = options;
  }

  /** @throws Refused before the first complete set. */
  sources(): readonly ConfigSource[] {
    if (this.#sources === undefined) throw this.#refused ?? new Refused('the config set has not been read');
    return this.#sources;
  }

  /** Assembles the config set again. Returns whether it changed. */
  update(): boolean {
    const { log } = this.#options;
    try {
      this.#sources = this.#assemble();
      // Logged as a warning, so that the recovery is visible even when info messages are off.
      if (this.#refused !== undefined) log.warn({}, 'the config set is complete again');
      this.#refused = undefined;
      return true;
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      const lastMessage = this.#refused?.message;
      this.#refused = error;
      if (lastMessage !== error.message)
        log.error({ problem: error.message }, 'the config set is refused, the last complete one stays');
      return false;
    }
  }

  #assemble(): readonly ConfigSource[] {
    const { tree, libraries, settings } = this.#options;
    const unread = tree.unread();
    if (unread.length > 0) throw new Refused(unread);
    const values = tree.values();
    const shipped = libraries.flatMap((path) => values.get(path)?.value ?? []);
    const folder = [...values].flatMap(([path, { value }]) => (libraries.includes(path) ? [] : value));
    return assemble(
      { shipped: shipped.filter((library) => !this.#yields(library, folder)), folder },
      settings,
    );
  }

  #yields(library: ConfigDocument, folder: readonly ConfigDocument[]): boolean {
    if (folder.some((own) => own.refs.length > 0 || (isLibrary(own) && sameName(own, library)))) return false;
    const [taken] = folder.flatMap(({ source }) => yieldsTo(library.source, source) ?? []);
    if (taken !== undefined)
      this.#options.log.warn(
        {},
        `the shipped library "${library.source.name}" is left out, because the folder has its own ${taken}`,
      );
    return taken !== undefined;
  }
}
