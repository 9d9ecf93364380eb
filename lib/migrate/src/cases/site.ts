import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  definePlugin,
  FLEET,
  VALIDATOR_BINARY,
  mergeJson,
  z,
  type Hooks,
  type JsonObject,
  type Log,
  type ProbeSite,
  type Rendered,
} from '@haptic/core/contract';
import { startController, type Controller } from '@haptic/core/runtime';
import { enabledPlugins, type EnabledPlugin } from '@haptic/core/host';
import { onceOnlyPreset, type FolderChoice } from '@haptic/presets';
import type { Case } from './case-table.ts';
import { temporaryAuthority, type Authority } from './certificates.ts';
import { startNameServer } from './name-server.ts';
import { objectsOf } from './objects.ts';
import { Pods } from './pods.ts';

export interface SiteContent {
  readonly objects: readonly object[];
  readonly settings: JsonObject;
  /** The ingress controllers whose annotation libraries are enabled. */
  readonly annotations: readonly string[];
}

export interface SiteOptions {
  /** The HAProxy program. By default `haproxy` from the PATH. */
  readonly haproxy?: string | undefined;
  readonly log: Log;
  readonly signal: AbortSignal;
  /** Transforms the objects before they are served, e.g. to test the output of a migration. */
  readonly translate?: (content: SiteContent, ports: Site['ports']) => Promise<SiteContent>;
  /** Called with the rendered files before HAProxy starts on them. */
  readonly onRendered?: (rendered: Rendered, cases: readonly Case[]) => void;
}

/** A HAProxy that serves the objects of some test cases. All its addresses and names lead to the loopback interface. */
export interface Site extends AsyncDisposable {
  readonly ports: { readonly http: number; readonly https: number };
  readonly pods: Pods;
  readonly authority: Authority;
  readonly events: Rendered['plan']['events'];
}

/**
 * Starts HAProxy for test cases that share one emulated controller and the same settings.
 * @throws Refused if they do not render or HAProxy does not start
 */
export async function openSite(cases: readonly Case[], options: SiteOptions): Promise<Site> {
  await using stack = new AsyncDisposableStack();
  const authority = await temporaryAuthority();
  const pods = stack.use(new Pods(await authority.issue(['pod.test'])));
  const names = stack.use(await startNameServer(() => '127.0.0.1'));
  const { host } = stack.use(await controllerOf(options, {}));
  const haproxy = stack.use(await host.use(VALIDATOR_BINARY).probe!.open(2, options.signal));
  const [http = 0, https = 0] = haproxy.binds.map((bind) => Number(bind.split(':')[1]));
  const { controller, settings } = cases[0]!;
  const written = {
    objects: await objectsOf(cases, pods, authority),
    settings: settingsOf(settings, haproxy),
    annotations: controller === 'haptic' ? [] : [controller],
  };
  const content = (await options.translate?.(written, { http, https })) ?? written;
  const rendered = await render(content, configOf(content.settings, names.address().port), haproxy, options);
  options.onRendered?.(rendered, cases);
  await haproxy.start(rendered, options.signal);
  const open = stack.move();
  return {
    ports: { http, https },
    pods,
    authority,
    events: rendered.plan.events,
    [Symbol.asyncDispose]: () => open.disposeAsync(),
  };
}

function settingsOf(settings: JsonObject, { binds }: ProbeSite): JsonObject {
  const listeners = {
    listeners: { i80: { bind: binds[0] } },
    ssl: { listeners: { 'i80-tls': { bind: binds[1] } } },
  };
  return mergeJson({ externalNames: true, ...settings }, listeners);
}

export function configOf(settings: JsonObject, namePort: number, snippets: object = {}): object {
  // HAProxy's HTTP client resolves names with the `resolvers` section named "default".
  const template = ['system', 'default']
    .map(
      (name) =>
        `{% section "resolvers ${name}" %}\nresolvers ${name}\n    nameserver cases 127.0.0.1:${namePort}\n{% endsection %}\n`,
    )
    .join('');
  return {
    apiVersion: 'haproxy-haptic.org/v1alpha1',
    kind: 'HAProxyTemplateConfig',
    metadata: { name: 'cases' },
    spec: {
      settings,
      templateSnippets: {
        'section-resolvers': { template },
        // Send calls to hosts outside the cluster to loopback: the test HAProxy disables servers at any other address.
        'features-external-address': { template: '127.0.0.1' },
        ...snippets,
      },
    },
  };
}

async function render(
  { objects, annotations }: SiteContent,
  config: object,
  haproxy: ProbeSite,
  options: SiteOptions,
): Promise<Rendered> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'haptic-cases-'));
  const write = async (name: string, documents: readonly object[]): Promise<string> => {
    const path = join(folder.path, name);
    await mkdir(path);
    await writeFile(join(path, 'all.yaml'), documents.map((one) => JSON.stringify(one)).join('\n---\n'));
    return path;
  };
  const choice = {
    config: await write('config', [config]),
    resources: [await write('objects', objects)],
    annotations,
  };
  await using renderer = await controllerOf(options, choice, pathsOf(haproxy));
  return (await renderer.renderOnce(options.signal, { validate: false })).rendered;
}

/** A controller with only the shipped plugins. A host configuration in the working directory is ignored. */
export async function controllerOf(
  { haproxy, log }: Pick<SiteOptions, 'haproxy' | 'log'>,
  choice: Omit<FolderChoice, 'watch'>,
  ...more: EnabledPlugin<Hooks>[]
): Promise<Controller> {
  const plugins = await enabledPlugins(onceOnlyPreset({ haproxy }, choice), undefined);
  return startController({ plugins: [...plugins, ...more], log });
}

/** A stub `Fleet` plugin that only tells the renderer the path of the test HAProxy's socket. */
function pathsOf({ workerSocket }: ProbeSite): EnabledPlugin<Hooks> {
  const plugin = definePlugin({
    name: 'case-site',
    apiVersion: 1,
    options: z.strictObject({}),
    setup: (context) =>
      context.provide(FLEET, {
        facts: () => ({ paths: { base: '.', workerSocket } }),
        pods: () => [],
        highestEpoch: () => Promise.resolve(0),
        onChange: () => () => undefined,
        revert: () => Promise.resolve([]),
      }),
  });
  return { plugin };
}
