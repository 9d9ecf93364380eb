import { z } from 'zod';
import { Renderer } from '@haptic/renderer';
import { compileConfig, createNames } from '@haptic/renderer/templates';
import { mergeSources, type Served } from '../../core/src/config/index.ts';
import type { MergedConfig } from '../../core/src/contract/config.ts';
import type { ReportedFinding } from '../../core/src/contract/finding.ts';
import type { Hooks } from '../../core/src/contract/hooks.ts';
import { MAIN_CONFIG } from '../../core/src/contract/paths.ts';
import { definePlugin } from '../../core/src/contract/plugin.ts';
import type { ValidatorBinary, TemplateNames } from '../../core/src/contract/services.ts';
import { sha256 } from '../../core/src/tools/sha256.ts';
import {
  controllerRules,
  createHooks,
  Host,
  systemClock,
  type EnabledPlugin,
} from '../../core/src/host/index.ts';
import { Pipeline } from '../../core/src/pipeline/index.ts';
import { testConfig, type TestObserver, type TestReport } from '../../core/src/validation-tests/index.ts';
import { memoryLog } from '../../core/src/testing/memory-log.ts';
import { refuseUnloadable } from '../../core/src/testing/ask-validator.ts';

export const service = (name: string, rest: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { namespace: 'shop', name },
  ...rest,
});

/** Renders a section with a line for each Service, and a map entry for each. Fails for a Service named `broken`. */
const template = `{% section "global" %}
global
  maxconn {{ settings.maxconn }}
{% for s in resources.services.list() %}
{% if s.metadata.name === "broken" %}{% do fail("broken service") %}{% endif %}
  # service {{ s.metadata.name | word }} weight {{ s.spec?.weight ?? 1 }}
{% entry "names", s.metadata.name, "x" %}
{% endfor %}
{% endsection %}
`;

export interface TestSetup {
  readonly tests: object;
  readonly served?: Served;
  readonly version?: string;
  readonly only?: readonly string[];
  /** Fixed findings, or a function of the main configuration's text. */
  readonly findings?: Partial<
    Record<'haproxy' | 'custom', readonly ReportedFinding[] | ((text: string) => readonly ReportedFinding[])>
  >;
  readonly signal?: AbortSignal;
  /** Merged over the configuration. */
  readonly spec?: object;
  /** Tests of a library below the configuration. */
  readonly libraryTests?: object;
  /** Undefined means that HAProxy is missing. By default there is a HAProxy that takes no requests. */
  readonly validator?: ValidatorBinary | undefined;
  readonly observer?: TestObserver;
  /** Adds names for templates. */
  readonly names?: (names: TemplateNames) => void;
  /** Collects the kinds of validators that were asked. */
  readonly asked?: string[];
}

function judge(kind: 'haproxy' | 'custom', { findings = {}, asked = [] }: TestSetup): EnabledPlugin<Hooks> {
  const plugin = definePlugin({
    name: `${kind}-judge`,
    apiVersion: 1,
    options: z.strictObject({}),
    validator: kind,
    setup({ name, hooks }) {
      hooks.validate.tapPromise(name, (candidate, collector) => {
        if (refuseUnloadable(candidate, collector)) return Promise.resolve();
        const { files } = candidate.rendered;
        asked.push(kind);
        const found = findings[kind] ?? [];
        const text = new TextDecoder().decode(files.read(MAIN_CONFIG));
        for (const finding of typeof found === 'function' ? found(text) : found) collector.add(finding);
        return Promise.resolve();
      });
    },
  });
  return { plugin, options: {} };
}

export function mergeTested(setup: TestSetup): MergedConfig {
  const spec = {
    haproxyConfig: { template },
    maps: { names: { match: 'str' } },
    settings: { maxconn: 10 },
    watchedResources: {
      services: { apiVersion: 'v1', resources: 'services' },
      pods: { apiVersion: 'v1', resources: 'pods', optional: true },
    },
    validationTests: setup.tests,
    ...setup.spec,
  };
  const library = { kind: 'library', name: 'base', spec: { validationTests: setup.libraryTests } } as const;
  const sources = [
    ...(setup.libraryTests === undefined ? [] : [library]),
    { kind: 'config', name: 'main', spec } as const,
  ];
  return mergeSources({ sources }, [], sha256);
}

/** Runs the tests of a small configuration with the real pipeline and fake judges. */
export async function runTests(setup: TestSetup): Promise<TestReport> {
  const { served = () => true, version = '3.4.1', only, observer } = setup;
  const names = createNames(sha256);
  setup.names?.(names);
  const renderer = new Renderer((config) => compileConfig(config, names), systemClock);
  const hooks = createHooks();
  hooks.render.tapPromise('core', (input, context) => renderer.render(input, context));
  const plugins = [judge('haproxy', setup), judge('custom', setup)];
  const host = await Host.start({ ...controllerRules, check: () => {}, hooks, plugins, log: memoryLog() });
  try {
    const merged = mergeTested(setup);
    const pipeline = new Pipeline({ hooks, merge: () => merged, renderer, clock: systemClock });
    const fleet = {
      haproxyVersion: version,
      paths: { base: '/etc/haproxy', workerSocket: '/run/haproxy.sock' },
    };
    const own = {
      validator: 'validator' in setup ? setup.validator : { version: () => Promise.resolve(version) },
      ...(only && { only }),
      ...(observer && { observer }),
    };
    const under = { pipeline, hooks, clock: systemClock, merged, served, fleet, ...own };
    return await testConfig(under, {
      signal: setup.signal ?? new AbortController().signal,
      caller: 'validate',
    });
  } finally {
    await host.close();
  }
}

/** The failure of an assertion about two Services, or undefined. */
export async function failureOf(
  assertion: object,
  rest: object = {},
  setup: Partial<TestSetup> = {},
): Promise<string | undefined> {
  const fixtures = { services: [service('web', { spec: { weight: 7 } }), service('api')] };
  const report = await runTests({ ...setup, tests: { t: { fixtures, assertions: [assertion], ...rest } } });
  return report.tests[0]!.assertions[0]!.failure;
}
