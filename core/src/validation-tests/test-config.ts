import type { Served } from '../config/index.ts';
import type { MergedConfig, Origin, ValidationTest } from '../contract/config.ts';
import type { HookContext, Hooks } from '../contract/hooks.ts';
import type { JsonObject } from '../contract/object.ts';
import type { Clock } from '../contract/observability.ts';
import type { FleetFacts } from '../contract/render-input.ts';
import type { ValidatorBinary } from '../contract/services.ts';
import type { Pipeline } from '../pipeline/index.ts';
import { runValidators } from '../pipeline/validators.ts';
import { fixtureView } from '../store/index.ts';
import { withoutAdditions } from './library-claims.ts';
import type { TestReport } from './outcome.ts';
import type { PreparedTest } from './prepare-test.ts';
import { runValidationTests } from './run-validation-tests.ts';
import type { TestObserver, TestStage } from './stage.ts';
import type { Backend, RenderPlan } from '../contract/render-plan.ts';

export interface ConfigUnderTest {
  readonly pipeline: Pipeline;
  readonly hooks: Pick<Hooks, 'validate'>;
  readonly clock: Clock;
  readonly merged: MergedConfig;
  /** The result of `pipeline.prepare`, if the caller has it. */
  readonly config?: MergedConfig;
  readonly served: Served;
  /** The HAProxy version is that of the local binary, because tests have no pods. */
  readonly fleet: FleetFacts;
  /** Undefined if HAProxy is missing. Assertions that need it are then not judged. */
  readonly validator: ValidatorBinary | undefined;
  readonly only?: readonly string[];
  readonly observer?: TestObserver;
}

/** Prepares the configuration once for each library under test and each set of settings. */
class Configurations {
  readonly #prepare: (config: MergedConfig) => MergedConfig;
  readonly #merged: MergedConfig;
  readonly #reduced = new Map<string, MergedConfig>();
  /** Compiled configurations by library and settings. The key `undefined` stands for the whole configuration. */
  readonly #prepared = new Map<string | undefined, WeakMap<JsonObject, MergedConfig>>();

  constructor(merged: MergedConfig, prepared: MergedConfig, prepare: (config: MergedConfig) => MergedConfig) {
    this.#merged = merged;
    this.#prepare = prepare;
    this.#prepared.set(undefined, new WeakMap([[prepared.settings, prepared]]));
  }

  for(prepared: PreparedTest, settings = prepared.settings): MergedConfig {
    const library = prepared.library?.source;
    const bySettings = this.#prepared.get(library) ?? new WeakMap<JsonObject, MergedConfig>();
    this.#prepared.set(library, bySettings);
    const known = bySettings.get(settings) ?? this.anew(prepared, settings);
    bySettings.set(settings, known);
    return known;
  }

  /** Prepares the configuration afresh, so that the render uses no cached result. */
  anew({ library }: PreparedTest, settings: JsonObject): MergedConfig {
    return this.#prepare({ ...this.#whole(library), settings });
  }

  #whole(library: Origin | undefined): MergedConfig {
    if (library === undefined) return this.#merged;
    const reduced = this.#reduced.get(library.source) ?? withoutAdditions(this.#merged, library);
    this.#reduced.set(library.source, reduced);
    return reduced;
  }
}

function stageOf(under: ConfigUnderTest, context: HookContext): Omit<TestStage, 'clock' | 'signal'> {
  const { pipeline, hooks, merged, served, fleet, validator } = under;
  const prepare = (changed: MergedConfig): MergedConfig => pipeline.prepare(changed, served).config;
  const config = under.config ?? prepare(merged);
  const configurations = new Configurations(merged, config, prepare);
  return {
    config,
    render: async ({
      prepared,
      fixtures = prepared.fixtures,
      settings = prepared.settings,
      probe,
      anew = false,
    }) => {
      const current = currentPlan(prepared.test);
      const facts = {
        ...fleet,
        paths: { ...fleet.paths, ...(probe && { workerSocket: probe.workerSocket }) },
      };
      const subject = {
        config: anew ? configurations.anew(prepared, settings) : configurations.for(prepared, settings),
        view: fixtureView(config.watchedResources, fixtures),
        fleet: facts,
        contents: prepared.contents,
        ...(current && { current }),
        ...(probe && { standIn: probe.standIn }),
      };
      return await pipeline.render(subject, context);
    },
    validate: (rendered, prepared, kinds) => {
      const view = fixtureView(config.watchedResources, prepared.fixtures);
      const candidate = { rendered, config: configurations.for(prepared), view, fleet };
      return runValidators({ hooks }, kinds, candidate, context);
    },
    ...(validator === undefined
      ? { noHaproxy: 'there is no HAProxy here' }
      : { haproxyVersion: fleet.haproxyVersion, ...(validator.probe && { probe: validator.probe }) }),
  };
}

/**
 * Runs the tests of a configuration through the pipeline, for the controller and for `haptic validate`.
 *
 * @throws Refused for invalid templates; Cancelled
 */
export function testConfig(under: ConfigUnderTest, context: HookContext): Promise<TestReport> {
  const { clock, only, observer } = under;
  return runValidationTests({
    ...stageOf(under, context),
    signal: context.signal,
    clock,
    ...(only && { only }),
    ...(observer && { observer }),
  });
}

function backend(servers: Backend['servers']): Backend {
  return { profile: '', mode: 'http', guid: '', shape: 'static', servers, digest: '' };
}

/** Builds the fake previous plan that templates read as `current`, from a test's `currentServers` and `currentFiles`. */
function currentPlan({
  currentServers,
  currentFiles,
}: Pick<ValidationTest, 'currentServers' | 'currentFiles'>): RenderPlan | undefined {
  if (currentServers === undefined && currentFiles === undefined) return undefined;
  const backends = Object.entries(currentServers ?? {}).map(([name, servers]) => {
    return [name, backend(servers.map((server) => ({ ...server, keywords: [], guid: '' })))] as const;
  });
  const files = Object.entries(currentFiles ?? {}).map(([path, digest]) => {
    return { path, kind: 'file', digest, size: 0, reloadOnChange: true } as const;
  });
  return Object.freeze({
    schema: 1,
    id: '',
    releaseId: '',
    textId: '',
    sections: [],
    profiles: {},
    backends: Object.fromEntries(backends),
    maps: {},
    crtLists: {},
    certificates: {},
    caFiles: {},
    binds: [],
    files,
    k8sResources: [],
    statuses: [],
    events: [],
  });
}
