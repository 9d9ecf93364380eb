import { setImmediate as turn } from 'node:timers/promises';
import type { TemplateEngine } from '@haptic/renderer';
import { createNames, type RenderOutput } from '@haptic/renderer/templates';
import { backend, base, profiles, renderOutput, section } from '@haptic/renderer/testing';
import {
  definePlugin,
  VALIDATOR_BINARY,
  Refused,
  z,
  type Candidate,
  type FindingCollector,
  type HookContext,
  type Hooks,
  type KubeObject,
  type RenderInput,
  type Rendered,
  type Term,
  type Verdict,
} from '../../core/src/contract/index.ts';
import type { Controller, ControllerOptions } from '../../core/src/controller/index.ts';
import type { EnabledPlugin } from '../../core/src/host/index.ts';
import { composeController } from '../../cli/src/exports/create-controller.ts';
import { sha256 } from '../../core/src/tools/sha256.ts';
import { fakeClock, type FakeClock } from '../../core/src/testing/fake-clock.ts';
import { fleetPlugin, memoryFleet, type MemoryFleet } from './memory-fleet.ts';
import { memoryLog, type MemoryLog } from '../../core/src/testing/memory-log.ts';
import { memorySource, sourcePlugin, type MemorySource } from './memory-source.ts';
import { refuseUnloadable } from '../../core/src/testing/ask-validator.ts';

export { rigSpec } from './memory-source.ts';

export type ValidatorRun = (
  candidate: Candidate,
  findings: FindingCollector,
  signal: AbortSignal,
  context: HookContext,
) => Promise<void>;

export interface Harness extends AsyncDisposable {
  readonly controller: Controller;
  readonly clock: FakeClock;
  readonly log: MemoryLog;
  readonly source: MemorySource;
  readonly fleet: MemoryFleet;
  /** Names of the observer hooks that were called, in order. */
  readonly told: string[];
  readonly term: { current: Term };
  /** Verdicts of all `judged` calls, in order. */
  readonly verdicts: { readonly planId: string; readonly kind: Verdict['kind'] }[];
  /** All released renders, in order. */
  readonly released: Rendered[];
  /** The `haproxy` judge. Without it there are no findings. */
  judge: ValidatorRun | undefined;
  external: ValidatorRun | undefined;
  custom: ValidatorRun | undefined;
  /** Stops the controller and waits for its end. */
  stop(): Promise<void>;
  /** Runs everything that needs no time to pass. */
  settle(): Promise<void>;
}

export function ingress(name: string, spec: object = {}): KubeObject {
  return { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { namespace: 'ns', name }, spec };
}

/** Renders a backend for each Ingress. Refuses an Ingress with `fail`, as a template would. */
function output({ config, view, fleet }: RenderInput): RenderOutput {
  const ingresses = view.watch('ingresses').list();
  const failing = ingresses.find(({ spec }) => (spec as { fail?: boolean }).fail === true);
  if (failing !== undefined) throw new Refused(`${failing.metadata.name} fails`);
  const watches = Object.keys(config.watchedResources).sort().join();
  const marker = section(
    'marker',
    `# ${config.haproxyConfig.template} ${fleet.haproxyVersion} ${watches}\n# ${fleet.paths.workerSocket}\n`,
  );
  const backends = ingresses.map(({ metadata: { name } }) => backend(name));
  const slices = view.watches.includes('slices') ? view.watch('slices').list() : [];
  const statuses = slices.flatMap(({ spec }) => (spec as { status?: string }).status ?? []);
  return renderOutput({
    pieces: [base, profiles, marker, ...backends],
    statuses: statuses.map((status) => ({ status })),
  });
}

/** Refuses templates that begin with "bad". */
function engine(): TemplateEngine {
  return {
    names: createNames(sha256),
    compile: (config) => {
      if (config.haproxyConfig.template.startsWith('bad')) throw new Refused('bad template');
      return { render: async (input) => output(input) };
    },
  };
}

const options = z.strictObject({});

function otherValidator(
  harness: Pick<Harness, 'external' | 'custom'>,
  kind: 'external' | 'custom',
): EnabledPlugin<Hooks> {
  const plugin = definePlugin({
    name: kind,
    apiVersion: 1,
    options,
    judge: kind,
    setup({ name, hooks }) {
      hooks.validate.tapPromise(name, async (candidate, findings, context) => {
        await harness[kind]?.(candidate, findings, context.signal, context);
      });
    },
  });
  return { plugin };
}

function validatorPlugin(harness: Pick<Harness, 'judge'>): EnabledPlugin<Hooks> {
  const plugin = definePlugin({
    name: 'judge',
    apiVersion: 1,
    options,
    validator: 'haproxy',
    setup({ name, hooks, provide }) {
      provide(VALIDATOR_BINARY, { version: async () => '3.4.7' });
      hooks.validate.tapPromise(name, async (candidate, findings, context) => {
        if (refuseUnloadable(candidate, findings)) return;
        await harness.judge?.(candidate, findings, context.signal, context);
      });
    },
  });
  return { plugin };
}

function observerPlugin({
  told,
  verdicts,
  released,
}: Pick<Harness, 'told' | 'verdicts' | 'released'>): EnabledPlugin<Hooks> {
  const plugin = definePlugin({
    name: 'observer',
    apiVersion: 1,
    options,
    setup({ name, hooks }) {
      hooks.rendered.tap(name, (_plan, { caller }) => void told.push(`rendered ${caller}`));
      hooks.validated.tap(name, ({ id: planId }, { kind }, { caller }) => {
        told.push(`judged ${caller} ${kind}`);
        verdicts.push({ planId, kind });
      });
      hooks.applied.tap(name, (_plan, outcomes) => {
        told.push(`applied ${outcomes.map(({ pod, result }) => `${pod}=${result}`).join()}`);
      });
      hooks.released.tap(name, (rendered) => void released.push(rendered));
      hooks.refused.tap(name, ({ stage }) => void told.push(`refused ${stage}`));
      hooks.configAccepted.tap(
        name,
        ({ haproxyConfig }) => void told.push(`accepted ${haproxyConfig.template}`),
      );
      hooks.configRejected.tap(name, ({ message }) => void told.push(`rejected ${message}`));
    },
  });
  return { plugin };
}

/**
 * Starts a controller whose plugins only use memory.
 *
 * @param prepare Changes the rig before the start.
 * @param create Creates another controller than the one with the small template engine.
 */
export async function controllerHarness(
  prepare: (harness: Harness) => void = () => {},
  create: (options: ControllerOptions, engine: TemplateEngine) => Promise<Controller> = composeController,
): Promise<Harness> {
  const clock = fakeClock();
  const log = memoryLog();
  const stopping = new AbortController();
  const settle = async (): Promise<void> => {
    for (let turns = 0; turns < 30; turns++) await turn();
  };
  let running = Promise.resolve();
  const stop = async (): Promise<void> => {
    stopping.abort();
    await running;
  };
  const parts = {
    clock,
    log,
    source: memorySource(),
    fleet: memoryFleet(),
    told: [] as string[],
    term: { current: { leader: true, epoch: 1, signal: new AbortController().signal } },
    verdicts: [] as { readonly planId: string; readonly kind: Verdict['kind'] }[],
    released: [] as Rendered[],
    judge: undefined as ValidatorRun | undefined,
    external: undefined as ValidatorRun | undefined,
    custom: undefined as ValidatorRun | undefined,
    stop,
    settle,
    async [Symbol.asyncDispose]() {
      await stop();
      await controller.close();
    },
  };
  const plugins = [
    sourcePlugin(parts.source),
    validatorPlugin(parts),
    otherValidator(parts, 'external'),
    otherValidator(parts, 'custom'),
    fleetPlugin(parts.fleet, parts.term),
    observerPlugin(parts),
  ];
  const controller = await create({ plugins, log, clock }, engine());
  const harness: Harness = Object.assign(parts, { controller });
  prepare(harness);
  running = controller.run(stopping.signal);
  await settle();
  return harness;
}
