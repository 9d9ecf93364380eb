import { mergeJson, Refused, type JsonObject, type KubeObject, type Log } from '@haptic/core/contract';
import { startController } from '@haptic/core/runtime';
import { enabledPlugins } from '@haptic/core/host';
import { AnnotationTables } from '@haptic/ingress';
import { KubeApi, loadKubeConfig } from '@haptic/kube';
import { clusterPreset, onceOnlyPreset } from '@haptic/presets';
import { haproxyBuild } from '@haptic/presets/haproxy-build';
import { ownedKeys } from '@haptic/presets/owned-keys';
import { DIALECTS } from '@haptic/presets/shipped-libraries';
import { runCases } from './cases/run-cases.ts';
import { ambiguousPathRemarks } from './ambiguous-paths.ts';
import { assess, read } from './assess.ts';
import { candidatesOf, type Selection } from './candidates.ts';
import { readConfigMaps } from './config-maps.ts';
import { toGateway } from './gateway/index.ts';
import { compareAnswers } from './gateway/proof/index.ts';
import { readCluster, readFolders } from './inventory.ts';
import { assumePasswords, assumeServices, rehearse } from './rehearse.ts';
import { byFeature, countsOf, gravestFirst, nameOf, type Named, type Report } from './report.ts';
import { casesFor } from './request-shapes.ts';
import { respell } from './respell.ts';
import { controllersOf, sideBySideValues } from './values.ts';

export interface MigrationOptions extends Selection {
  /** Folders of manifests to read. If absent, the cluster is read. */
  readonly resources?: readonly string[];
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly config?: string;
  /** Settings of HAPTIC. They win over those from the ConfigMaps of the controllers. */
  readonly set?: JsonObject;
  readonly controllerConfig?: string;
  readonly to: Report['to'];
  readonly toClass: string;
  readonly gateway: Named;
  readonly requests: boolean;
  readonly haproxy?: string;
  readonly log: Log;
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
}

export interface Migration {
  readonly report: Report;
  /** Ingresses with HAPTIC's annotations, or objects of Gateway API. */
  readonly objects: readonly KubeObject[];
}

/** Reads the objects and works out how a migration affects them. Changes nothing. @throws Refused */
export async function planMigration(options: MigrationOptions): Promise<Migration> {
  const { signal, progress, to } = options;
  await using stack = new AsyncDisposableStack();
  progress('reading the objects');
  const plain = await configured(stack, options, {});
  const inventory = options.resources
    ? await readFolders(plain.controller, signal)
    : await readCluster(
        stack.adopt(connect(options), (api) => api.close()),
        options.namespace,
        signal,
      );
  const { candidates, skipped } = candidatesOf(inventory, plain.tables, options);
  if (candidates.length === 0) throw nothingToMove(skipped);
  if (!inventory.isComplete) assumeServices(candidates, inventory);
  const controllers = controllersOf(candidates);
  const { reports: configMaps, settings: carried } = await readConfigMaps(
    inventory,
    plain.tables,
    controllers,
    options.controllerConfig,
  );
  const settings = mergeJson(carried, options.set ?? {});

  progress(`translating ${candidates.length} Ingresses`);
  const dialects = Object.fromEntries(DIALECTS.map((name) => [name, { classes: [name] }]));
  const { controller, config, tables } = await configured(
    stack,
    options,
    mergeJson(settings, { annotations: { dialects } }),
  );
  const all = await inventory.settle(() => candidates.map((candidate) => read(candidate, tables, inventory)));
  if (!inventory.isComplete) assumePasswords(all, inventory);
  const { events, routes, getsTraffic } = await rehearse(controller, config, candidates, inventory, signal);
  const served = routes();
  const remarks = ambiguousPathRemarks([...served.values()].flat());
  const assessed = all.map((one) =>
    assess(one, events.get(nameOf(one)) ?? [], tables, inventory, remarks.get(nameOf(one))),
  );
  // Objects that are applied together have one age, so a route that loses today could win.
  const winners = new Map(Array.from(served, ([name, own]) => [name, own.filter(getsTraffic)]));
  const {
    ingresses: reports,
    objects,
    values,
  } = to === 'gateway'
    ? toGateway(all, assessed, winners, { ...options, settings })
    : {
        ingresses: assessed,
        objects: all.flatMap((one, index) => respell(one, assessed[index]!, tables, options.toClass)),
        values: sideBySideValues(candidates, settings),
      };

  const { ingresses = reports, ...sent } = await sendRequests(options, async () =>
    to === 'gateway'
      ? compareAnswers(
          { candidates, routes: served, inventory, settings: config.settings, objects, reports },
          options,
        )
      : { requests: await runCases(await casesFor(all, tables), options) },
  );
  const unread = controllers
    .filter((name) => !configMaps.some((one) => one.controller === name))
    .map(
      (name) =>
        `The ConfigMap of ${name} was not found. It decides on HSTS and may restrict access to all Ingresses; name it with --controller-config.`,
    );
  const notes = [...inventory.gaps, ...unread, ...sent.notes];
  const totals = { summary: countsOf(ingresses), features: byFeature(ingresses) };
  return {
    objects,
    report: {
      to,
      ...totals,
      ingresses: gravestFirst(ingresses),
      configMaps,
      skipped,
      requests: sent.requests,
      values,
      notes,
    },
  };
}

/** Starts an in-process controller with the annotation libraries of all emulated ingress controllers, and loads its configuration. */
async function configured(stack: AsyncDisposableStack, options: MigrationOptions, more: JsonObject) {
  const { config: folder, resources, log, signal } = options;
  // Declare a TLS listener so that the render includes TLS. No port is actually opened.
  const settings = mergeJson(more, {
    annotations: { assume: '' },
    ssl: { listeners: { 'i80-tls': { bind: ':443' } } },
  });
  const preset = onceOnlyPreset(
    { haproxyOptional: true },
    { config: folder, resources, settings, annotations: DIALECTS },
  );
  const plugins = await enabledPlugins(preset, undefined);
  const controller = stack.use(
    await startController({ plugins, log, foreignKeys: ownedKeys(clusterPreset({}, {})) }),
  );
  const config = controller.pipeline.merge(await controller.pipeline.load({ signal, caller: 'validate' }));
  const tables = new AnnotationTables(config.annotations, config.settings);
  return { controller, config, tables };
}

function connect({ kubeconfig: file, context }: MigrationOptions): KubeApi {
  return new KubeApi(loadKubeConfig({ ...(file && { file }), ...(context && { context }) }));
}

function nothingToMove([first]: Report['skipped']): Refused {
  const why = first === undefined ? '' : `\n  ${nameOf(first)}: ${first.reason}`;
  return new Refused(`found no Ingress (networking.k8s.io/v1) of ${DIALECTS.join(', ')}${why}`);
}

type Sent = Pick<Report, 'requests'> & Partial<Pick<Report, 'ingresses'>>;

async function sendRequests(
  options: MigrationOptions,
  send: () => Promise<Sent>,
): Promise<Sent & Pick<Report, 'notes'>> {
  if (!options.requests) return { requests: [], notes: [] };
  if (options.haproxy === undefined && (await haproxyBuild('haproxy')) === undefined)
    return {
      requests: [],
      notes: ['No requests were sent: there is no haproxy in the PATH; name one with --haproxy.'],
    };
  options.progress('sending requests through a HAProxy on this machine');
  return { ...(await send()), notes: [] };
}
