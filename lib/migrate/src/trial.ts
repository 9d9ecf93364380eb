import { mergeJson, parseSize, type JsonObject, type Log } from '@haptic/core/contract';
import { enabledPlugins } from '@haptic/core/host';
import { startController } from '@haptic/core/runtime';
import { AnnotationTables } from '@haptic/ingress';
import { clusterPreset, onceOnlyPreset } from '@haptic/presets';
import { ownedKeys } from '@haptic/presets/owned-keys';
import { ambiguousPathRemarks } from './ambiguous-paths.ts';
import { assess, read, type Read } from './assess.ts';
import type { Candidate } from './candidates.ts';
import { at } from './fields.ts';
import type { Installation } from './installation/installation.ts';
import type { Inventory } from './inventory.ts';
import { assumePasswords, rehearse, type Rehearsal } from './rehearse.ts';
import { nameOf, type IngressReport } from './report.ts';
import { controllersOf } from './values.ts';

export interface TrialOptions {
  readonly config?: string;
  readonly log: Log;
  readonly signal: AbortSignal;
}

/** What becomes of the Ingresses with one set of settings. */
export interface Trial {
  readonly all: readonly Read[];
  readonly assessed: readonly IngressReport[];
  readonly tables: AnnotationTables;
  /** With the defaults of the libraries. */
  readonly settings: JsonObject;
  readonly rehearsal: Rehearsal;
}

/** Starts an in-process controller with the annotation libraries of these ingress controllers, and loads its configuration. */
export async function configured(
  stack: AsyncDisposableStack,
  { config: folder, log, signal }: TrialOptions,
  annotations: readonly string[],
  more: JsonObject,
) {
  // Declare a TLS listener so that the render includes TLS. No port is actually opened.
  const settings = mergeJson(more, {
    annotations: { assume: '' },
    ssl: { listeners: { 'i80-tls': { bind: ':443' } } },
  });
  const preset = onceOnlyPreset({ haproxyOptional: true }, { config: folder, settings, annotations });
  const plugins = await enabledPlugins(preset, undefined);
  const controller = stack.use(
    await startController({ plugins, log, foreignKeys: ownedKeys(clusterPreset({}, {})) }),
  );
  const config = controller.pipeline.merge(await controller.pipeline.load({ signal, caller: 'validate' }));
  const tables = new AnnotationTables(config.annotations, config.settings);
  return { controller, config, tables };
}

/** Reads and renders the Ingresses with the libraries and settings that the values will have. */
export async function tryOut(
  stack: AsyncDisposableStack,
  {
    candidates,
    installations,
  }: { readonly candidates: readonly Candidate[]; readonly installations: readonly Installation[] },
  inventory: Inventory,
  settings: JsonObject,
  options: TrialOptions,
): Promise<Trial> {
  const controllers = controllersOf(candidates);
  const dialects = Object.fromEntries(controllers.map((name) => [name, { classes: [name] }]));
  const { controller, config, tables } = await configured(
    stack,
    options,
    controllers,
    mergeJson(mergeJson({ trustedProxies: [], annotations: { whenOff: 'close' } }, settings), {
      annotations: { dialects },
    }),
  );
  const all = await inventory.settle(() => candidates.map((candidate) => read(candidate, tables, inventory)));
  if (!inventory.isComplete) assumePasswords(all, inventory);
  const rehearsal = await rehearse(controller, config, candidates, inventory, options.signal);
  const remarks = ambiguousPathRemarks([...rehearsal.routes().values()].flat());
  const surroundings = {
    tables,
    isComplete: inventory.isComplete,
    headerBytes: parseSize(at(config.settings, 'limits.headerBytes')),
    lacksDefaultCertificate:
      !at(config.settings, 'ssl.defaultCertificate') && installations.some(({ workload }) => !workload),
  };
  const assessed = all.map((one) =>
    assess(one, rehearsal.events.get(nameOf(one)) ?? [], surroundings, remarks.get(nameOf(one))),
  );
  return { all, assessed, tables, settings: config.settings, rehearsal };
}
