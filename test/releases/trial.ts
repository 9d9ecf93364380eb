import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  definePlugin,
  FLEET,
  z,
  type ConfigSource,
  type FleetFacts,
  type Hooks,
  type JsonObject,
  type MergedConfig,
} from '@haptic/core/contract';
import { startController, type Controller } from '@haptic/core/controller';
import { enabledPlugins, type EnabledPlugin } from '@haptic/core/host';
import { memoryLog } from '@haptic/core/testing';
import { onceOnlyPreset } from '../../lib/presets/src/index.ts';
import { librariesWith } from '../../lib/presets/src/shipped-libraries.ts';
import { assemble } from '../../plugins/source-file/src/config/assemble.ts';
import type { ConfigDocument } from '../../plugins/source-file/src/config/read-config-file.ts';
import { reportLines } from '../../cli/src/validate/report-text.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import type { Haproxy } from '../haproxy/versions.ts';
import { HaproxyProbe } from '../../plugins/validator-haproxy/src/probe/haproxy-probe.ts';
import { present, type Copy, type Library } from './copies.ts';
import { QUESTIONS, shopObjects, type Part } from './shop.ts';

const signal = new AbortController().signal;

function sourcePlugin(sources: () => readonly ConfigSource[]): EnabledPlugin<Hooks> {
  const plugin = definePlugin({
    name: 'test-config',
    apiVersion: 1,
    options: z.strictObject({}),
    setup: ({ name, hooks }) =>
      hooks.load.tapPromise(name, (collector) => Promise.resolve(collector.provide(sources()))),
  });
  return { plugin };
}

/** A fleet without pods, which tells the renderer the version of HAProxy and its paths. */
export function fleetPlugin(facts: () => FleetFacts): EnabledPlugin<Hooks> {
  const plugin = definePlugin({
    name: 'test-fleet',
    apiVersion: 1,
    options: z.strictObject({}),
    setup: (context) =>
      context.provide(FLEET, {
        facts,
        pods: () => [],
        highestEpoch: () => Promise.resolve(0),
        onChange: () => () => undefined,
        revert: () => Promise.resolve([]),
      }),
  });
  return { plugin };
}

type Folder = Pick<Copy, 'config' | 'libraries'>;

function documentOf(kind: ConfigSource['kind'], name: string, spec: Library): ConfigDocument {
  return {
    source: { kind, name, spec },
    where: name,
    refs: (spec['libraryRefs'] ?? []) as ConfigDocument['refs'],
  };
}

/** The sources that `haptic up` makes of an operator's folder, without reading the shipped libraries again. */
export function sourcesOf(
  { config = {}, libraries = {} }: Folder,
  settings: JsonObject = {},
): readonly ConfigSource[] {
  const names = librariesWith(['ingress-nginx']).map((path) => basename(path, '.yaml'));
  const shipped = names.map((name) => documentOf('library', name, present[name]!));
  const own = Object.entries(libraries).map(([name, spec]) => documentOf('library', name, spec));
  return assemble({ shipped, folder: [...own, documentOf('config', 'own', config)] }, settings);
}

/** A controller with the shipped plugins and the objects of shop.ts, which tries one folder after another. */
export class Trial {
  #controller!: Controller;
  #probe!: HaproxyProbe;
  #sources: readonly ConfigSource[] = [];
  #workerSocket = '';

  static async start({ binary, minor }: Haproxy): Promise<Trial> {
    const trial = new Trial();
    trial.#probe = new HaproxyProbe({ binary, maxOutput: 65_536 });
    onCleanup(() => trial.#probe.dispose());
    const folder = await tempDir();
    await writeFile(
      join(folder, 'all.yaml'),
      JSON.stringify({ apiVersion: 'v1', kind: 'List', items: await shopObjects() }),
    );
    const preset = onceOnlyPreset({ haproxy: binary }, { resources: [folder] });
    const objectsOnly = preset.plugins.map((entry) =>
      entry.use === '@haptic/source-file'
        ? { ...entry, options: { ...entry.options, libraries: [] } }
        : entry,
    );
    const plugins = await enabledPlugins({ ...preset, plugins: objectsOnly }, undefined);
    const own = [
      sourcePlugin(() => trial.#sources),
      fleetPlugin(() => ({
        haproxyVersion: `${minor}.0`,
        paths: { base: '.', workerSocket: trial.#workerSocket },
      })),
    ];
    trial.#controller = await startController({ plugins: [...plugins, ...own], log: memoryLog() });
    onCleanup(async () => await trial.#controller[Symbol.asyncDispose]());
    return trial;
  }

  /** Runs the validation tests. Returns the lines of the report about failures and about notes. */
  async validate(
    folder: Folder,
    only?: readonly string[],
  ): Promise<{
    readonly config: MergedConfig;
    readonly failures: readonly string[];
    readonly notes: readonly string[];
  }> {
    this.#sources = sourcesOf(folder);
    const { config, report } = await this.#controller.validate(signal, { only });
    const tests = report.tests.filter(({ status }) => status !== 'passed');
    return {
      config,
      failures: reportLines({ ...report, tests }, (_, text) => text).slice(0, -1),
      notes: report.tests.flatMap(({ notes = [] }) => notes),
    };
  }

  /** The answers of the site by title. */
  async answers(folder: Folder, parts: readonly Part[]): Promise<Record<string, string>> {
    await using site = await this.#probe.open(2, signal);
    this.#workerSocket = site.workerSocket;
    this.#sources = sourcesOf(folder, {
      listeners: { i80: { bind: site.binds[0] } },
      ...(parts.includes('tls') && { ssl: { listeners: { 'i80-tls': { bind: site.binds[1] } } } }),
      // Only the Ingress with annotations of ingress-nginx gets its defaults.
      ...(parts.includes('features') && { annotations: { assume: '' } }),
    });
    const { rendered } = await this.#controller.renderOnce(signal, { validate: false });
    await site.start(rendered, signal);
    const [http = 0, https = 0] = site.binds.map((bind) => Number(bind.split(':')[1]));
    const answers: Record<string, string> = {};
    for (const [part, title, ask] of QUESTIONS)
      if (parts.includes(part)) answers[title] = await ask({ http, https });
    return answers;
  }
}

export const ALL_PARTS: readonly Part[] = ['routing', 'tls', 'features'];

/** The right answers by title. */
export function rightAnswers(parts: readonly Part[]): Record<string, string> {
  return Object.fromEntries(
    QUESTIONS.filter(([part]) => parts.includes(part)).map(([, title, , answer]) => [title, answer]),
  );
}
