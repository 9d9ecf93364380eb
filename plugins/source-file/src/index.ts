import { normalize } from 'node:path';
import { z } from 'zod';
import {
  CONFIG_CHANGES,
  definePlugin,
  isJsonObject,
  OBJECT_CHECKS,
  OBJECT_FILES,
  Refused,
  RESOURCE_SOURCE,
  type JsonObject,
  type Log,
  type PluginContext,
} from '@haptic/core/contract';
import { FileConfig } from './config/assemble.ts';
import { emptyFileWarner } from './config/empty-files.ts';
import { readConfigFile, type ConfigDocument } from './config/read-config-file.ts';
import { FileTree } from './files/file-tree.ts';
import type { Root } from './files/list-files.ts';
import { FileResources } from './objects/file-resources.ts';
import { misspeltKind } from './objects/misspelt-kind.ts';
import { CheckRegistry, readObjects, type Admission, type LocatedObject } from './objects/read-objects.ts';
import { readFileDocuments } from './yaml-file.ts';

const path = z.string().min(1).transform(normalize);

const options = z.strictObject({
  /** The config set's folder: libraries, and at most one config. */
  config: path.exactOptional(),
  /** Files of shipped libraries, in the order in which they are merged if the config has no `libraryRefs`. */
  libraries: z.array(path).default([]),
  /** Folders of Kubernetes objects. */
  resources: z.array(path).default([]),
  /** Override the settings of the config. */
  settings: z.custom<JsonObject>(isJsonObject, 'expected an object').default({}),
  /** Follow changes of files. */
  watch: z.boolean().default(true),
  /** Fail if anything in `resources` cannot be read. Otherwise valid objects are served, and problems are reported. */
  strict: z.boolean().default(false),
});
type Options = z.output<typeof options>;

function folder(path: string): Root {
  return { kind: 'folder', path };
}

function file(path: string): Root {
  return { kind: 'file', path };
}

/** Follows changes of a tree until the host stops; the host waits for a running update. */
function follow<T>(context: PluginContext, tree: FileTree<T>, onChange: () => void): void {
  const following = tree.follow(onChange, context.signal).catch((error: unknown) => {
    context.log.error({ error }, 'following files failed, their changes are no longer seen');
  });
  context.onDispose(() => following);
}

async function provideConfig(
  context: PluginContext,
  { config, libraries, settings, watch }: Options,
): Promise<void> {
  const { log, clock, signal } = context;
  const tree = new FileTree<readonly ConfigDocument[]>({
    roots: [...libraries.map(file), ...(config === undefined ? [] : [folder(config)])],
    watch,
    parse: async (path, text) => readConfigFile(path, await readFileDocuments(path, text)),
    log,
    clock,
  });
  await tree.start(signal);
  const set = new FileConfig({ tree, libraries, settings, log });
  const warnOfEmpty = emptyFileWarner(tree, { config, libraries }, log);
  set.update();
  warnOfEmpty();
  context.hooks.load.tapPromise(context.name, (collector) => {
    collector.provide(set.sources());
    return Promise.resolve();
  });
  if (!watch) return;
  follow(context, tree, () => {
    warnOfEmpty();
    if (set.update()) context.tryUse(CONFIG_CHANGES)?.changed();
  });
}

/** Logs errors at debug level, for commands that fail with the same errors and would print them twice. */
function withoutErrors(log: Log): Log {
  return {
    debug: (fields, message) => log.debug(fields, message),
    info: (fields, message) => log.info(fields, message),
    warn: (fields, message) => log.warn(fields, message),
    error: (fields, message) => log.debug(fields, message),
    child: (bindings) => withoutErrors(log.child(bindings)),
  };
}

async function provideResources(
  context: PluginContext,
  { resources, watch, strict }: Options,
): Promise<void> {
  const { log, clock, signal } = context;
  const checks = new CheckRegistry();
  const admission: Admission = (object) => [
    ...misspeltKind(object, source.wanted),
    ...checks.problems(object),
  ];
  const tree = new FileTree<readonly LocatedObject[]>({
    roots: resources.map(folder),
    watch,
    parse: async (path, text, before) =>
      readObjects(await readFileDocuments(path, text), admission, before, checks.standIn),
    log: strict ? withoutErrors(log) : log,
    clock,
  });
  await tree.requireRoots();
  const source = new FileResources({
    tree,
    log,
    start: async () => {
      await tree.start(signal);
      const problems = strict ? tree.problems() : [];
      if (problems.length > 0) throw new Refused(problems);
      if (watch) follow(context, tree, () => source.update());
    },
  });
  context.provide(RESOURCE_SOURCE, source);
  context.provide(OBJECT_FILES, source);
  context.provide(OBJECT_CHECKS, checks);
}

/** The config set and watched resources from folders of YAML. */
export default definePlugin({
  name: 'source-file',
  apiVersion: 1,
  options,
  async setup(context, options) {
    // With neither `config` nor `libraries`, another plugin provides the configuration.
    if (options.config !== undefined || options.libraries.length > 0) await provideConfig(context, options);
    await provideResources(context, options);
  },
});
