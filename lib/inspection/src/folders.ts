import {
  isJsonObject,
  VALIDATOR_BINARY,
  mergeJson,
  OBJECT_FILES,
  PREVIEWS,
  Refused,
  type ConfigSet,
  type Finding,
  type JsonObject,
} from '@haptic/core/contract';
import type { Controller } from '@haptic/core/runtime';
import { diffWithPromises, questions, type Served, type Subject } from '@haptic/inspect/answers';
import type { DiffReport, Questions } from '@haptic/inspect/client';
import { compose } from '@haptic/presets/compose';
import { onceOnlyPreset, type FolderChoice } from '@haptic/presets';
import { render, type Run } from './render.ts';
import type { DiffTarget } from './target.ts';

export async function askFolders(name: keyof Questions, question: object, run: Run): Promise<unknown> {
  await using controller = await openFolders(run.flags, run);
  const moment = { now: Date.now(), signal: run.signal };
  const rendering = configOf(controller, run).then((set) => render(controller, { set }, run));
  const found = name === 'doctor' ? await judged(controller, rendering, run) : { served: await rendering };
  return await questions[name]({ ...moment, ...found }, question as never);
}

export async function diffFolders(
  oldFolder: string,
  newFolder: string,
  run: Run<DiffTarget>,
): Promise<DiffReport> {
  const { config, newConfig = config, haproxyVersion, text = false } = run.flags;
  await using old = await openFolders({ resources: [oldFolder], config }, run);
  await using next = await openFolders({ resources: [newFolder], config: newConfig }, run);
  const before = await render(old, { set: await configOf(old, run), haproxyVersion }, run);
  const after = await render(
    old,
    { set: await configOf(next, run), objects: next, before, haproxyVersion },
    run,
  );
  return await diffWithPromises(
    old.host,
    { before, after, previews: old.host.use(PREVIEWS), pods: [], text },
    run.signal,
  );
}

export function openFolders(
  { resources, config }: Omit<FolderChoice, 'watch'>,
  run: Run,
): Promise<Controller> {
  const { haproxy, hostConfig, annotations } = run.flags;
  return compose({
    preset: onceOnlyPreset({ haproxy, haproxyOptional: true }, { resources, config, annotations }),
    hostConfig,
    log: run.log,
  });
}

/** Loads the configuration, and adds a TLS listener if it has none, as `haptic up` and the chart do. */
export async function configOf({ pipeline }: Controller, { signal }: Run): Promise<ConfigSet> {
  const set = await pipeline.load({ signal, caller: 'validate' });
  const { ssl } = pipeline.merge(set).settings;
  if (!isJsonObject(ssl) || Object.keys(ssl['listeners'] ?? {}).length > 0) return set;
  const config = set.sources.at(-1)!;
  const spec = mergeJson(config.spec as JsonObject, {
    settings: { ssl: { listeners: { 'i80-tls': { bind: ':8443' } } } },
  });
  return { sources: set.sources.toSpliced(-1, 1, { ...config, spec }) };
}

/** Renders and validates. A refusal is returned instead of thrown, so that `doctor` can report it. */
async function judged(
  controller: Controller,
  rendering: Promise<Served>,
  run: Run,
): Promise<Omit<Subject, 'now' | 'signal'>> {
  const fileProblems = () => controller.host.tryUse(OBJECT_FILES)?.problems() ?? [];
  try {
    const served = await rendering;

    return { served, fileProblems, findings: await findingsOf(controller, served, run) };
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    return fileProblems().length > 0
      ? { served: undefined, fileProblems }
      : { served: undefined, problem: error };
  }
}

async function findingsOf(
  { host, pipeline }: Controller,
  { input, rendered }: Served,
  { signal }: Run,
): Promise<readonly Finding[]> {
  const unjudged = (severity: Finding['severity'], message: string): Finding => ({
    judge: 'not validated',
    phase: 'haproxy',
    severity,
    message,
  });
  if (host.tryUse(VALIDATOR_BINARY) === undefined)
    return [unjudged('warning', 'there is no HAProxy; install it or name it with --haproxy')];
  const { verdict } = await pipeline.validate(
    { candidate: { ...input, rendered }, renderMs: 0 },
    { signal, caller: 'validate' },
  );
  return verdict.kind === 'interrupted'
    ? [...verdict.findings, unjudged('error', verdict.reason)]
    : verdict.findings;
}
