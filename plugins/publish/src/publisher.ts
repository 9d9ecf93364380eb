import type {
  ConfigVersion,
  ControllerAccess,
  Fleet,
  JsonObject,
  MergedConfig,
  Outcome,
  PlannedEvent,
  QuarantineChange,
  ReachableKind,
  Rejection,
  Rendered,
  RenderInput,
  StateStore,
  Term,
  z,
  PluginContext,
} from '@haptic/core/contract';
import {
  configResource,
  refusalProblem,
  type KubeConnection,
  type Occurrence,
  type Reporter,
} from '@haptic/kube';
import { type Address, NOTHING_PUBLISHED, publishedAddresses } from './addresses/address.ts';
import { AddressWriter, type DesiredAddresses } from './addresses/address-writer.ts';
import { ignoredFields } from './addresses/as-accepted.ts';
import { ServiceAddresses } from './addresses/service-addresses.ts';
import { ConditionWriter, NO_CONDITIONS, publishedConditions } from './conditions/condition-writer.ts';
import { ConfigStatusWriter } from './config-status/config-status.ts';
import { acceptance, rejection, type ConfigVerdict } from './config-status/verdict.ts';
import { configOccurrence, releasedOccurrence, NONE_REPORTED, reportedEvents } from './events/occurrences.ts';
import { TermEvents } from './events/term-events.ts';
import { HAProxyCfg, type DesiredCfg } from './haproxy-cfg/haproxy-cfg.ts';
import { appliedResources, NOTHING_APPLIED } from './resources/applied-resources.ts';
import { ResourceWriter, type DesiredResources } from './resources/resource-writer.ts';
import { PUBLISH_KEY, type PublishSettings } from './options.ts';
import type { Publication } from './publications/publication.ts';
import { pluginResources, pluginStatuses } from './publications/publication-writers.ts';
import { Inventory } from './writing/inventory.ts';
import { Writer, type WriterOptions } from './writing/writer.ts';

export interface PublisherOptions extends Pick<PluginContext, 'clock' | 'log' | 'meter'> {
  readonly kube: KubeConnection;
  readonly term: () => Term;
  readonly store: StateStore | undefined;
  readonly controller: Pick<ControllerAccess, 'status' | 'served'>;
  /** Undefined before the set-up of the plugin that provides it. */
  readonly fleet: () => Fleet | undefined;
  readonly kinds: readonly ReachableKind[];
  readonly publications: readonly Publication[];
  readonly addresses: readonly Address[];
  readonly service: { readonly namespace: string; readonly name: string } | undefined;
  readonly reporter: Reporter;
  readonly fieldManager: string;
  /** Aborts when the process stops. */
  readonly signal: AbortSignal;
}

/** Minimum interval between two write passes, so that objects that arrive one by one are handled in batches. Milliseconds. */
const STATUS_PACE_MS = 1_000;

/** Turns the events of the core into the desired state of each kind of output; the writers apply it. */
export class Publisher {
  readonly #options: PublisherOptions;
  readonly #events: TermEvents;
  readonly #config: Writer<ConfigVerdict>;
  readonly #addresses: Writer<() => DesiredAddresses['kinds']>;
  readonly #conditions: Writer<readonly JsonObject[]>;
  readonly #resources: Writer<DesiredResources>;
  readonly #cfg: Writer<DesiredCfg>;
  readonly #reported: Writer<readonly string[]>;
  readonly #pluginStatuses: Writer<RenderInput>;
  readonly #pluginResources: Writer<ConfigVersion>;
  readonly #problems = new Map<'templates' | 'plugins', readonly Occurrence[]>();
  readonly #haproxyCfg: HAProxyCfg;
  readonly #service: ServiceAddresses | undefined;
  #version: ConfigVersion | undefined;
  /** The last render that was validated and deployed in this leader term. */
  #released: Omit<DesiredCfg, 'config'> | undefined;
  #stopFollowing: (() => void) | undefined;

  constructor(parts: PublisherOptions) {
    this.#options = parts;
    const { kube, clock, log, meter, signal, service } = parts;
    const wall = (): number => clock.wall();
    const told = this.#inventory('told-events', reportedEvents, NONE_REPORTED);
    this.#reported = this.#writer({
      what: 'the list of written Events',
      ofTerm: true,
      pace: () => STATUS_PACE_MS,
      write: (digests, pass) => told.write({ version: 1, told: [...digests] }, pass.signal),
    });
    const memory = {
      recall: async (term: AbortSignal): Promise<readonly string[]> => (await told.read(term)).told,
      keep: (digests: readonly string[]): void => this.#reported.want(digests),
    };
    this.#events = new TermEvents({ ...parts, api: kube.api, memory }, signal);
    this.#haproxyCfg = new HAProxyCfg({ api: kube.api, pods: () => parts.fleet()?.pods() ?? [], clock });
    const changed = (): void => this.#addresses.touch();
    this.#service = service && new ServiceAddresses({ api: kube.api, service, changed, clock, log, meter });
    const configStatus = new ConfigStatusWriter({
      api: kube.api,
      wall,
      onNewVerdict: (verdict) => this.#events.record(configOccurrence(verdict)),
    });
    this.#config = this.#writer({
      what: 'the status of the config',
      ofTerm: false,
      write: (verdict, pass) => configStatus.write(verdict, pass),
    });
    // The writers of many objects go on where a busy server stopped them.
    const patient = { ...kube, api: kube.api.patient() };
    const addressWriter = new AddressWriter({
      api: patient.api,
      inventory: this.#inventory('published-addresses', publishedAddresses, NOTHING_PUBLISHED),
      clock,
      log,
    });
    this.#addresses = this.#writer({
      what: 'the addresses of objects',
      ofTerm: true,
      pace: () => STATUS_PACE_MS,
      write: (kinds, pass) =>
        addressWriter.write({ kinds: kinds(), addresses: this.#currentAddresses }, pass),
    });
    const conditionWriter = new ConditionWriter({
      kube: patient,
      inventory: this.#inventory('published-conditions', publishedConditions, NO_CONDITIONS),
      clock,
      log,
    });
    this.#conditions = this.#writer({
      what: 'the conditions of objects',
      ofTerm: true,
      pace: () => STATUS_PACE_MS,
      write: (statuses, pass) => conditionWriter.write(statuses, pass),
    });
    const resourceWriter = new ResourceWriter({
      kube: patient,
      inventory: this.#inventory('declared-resources', appliedResources, NOTHING_APPLIED),
      problems: (all) => this.#report('templates', all),
      log,
    });
    this.#resources = this.#writer({
      what: 'declared resources',
      ofTerm: true,
      write: (desired, pass) => resourceWriter.write(desired, pass),
    });
    const ofPlugins = {
      ...parts,
      kube: patient,
      problems: (all: readonly Occurrence[]) => this.#report('plugins', all),
    };
    this.#pluginStatuses = pluginStatuses(ofPlugins);
    this.#pluginResources = pluginResources(ofPlugins);
    this.#cfg = this.#writer({
      what: 'the HAProxyCfg',
      ofTerm: true,
      pace: ({ interval }) => interval,
      write: (desired, pass) => this.#haproxyCfg.write(desired, pass),
    });
  }

  configAccepted(_config: MergedConfig, version: ConfigVersion | undefined): void {
    if (version === undefined) return;
    this.#useVersion(version);
    this.#config.want(acceptance(version));
  }

  configRejected(error: Error, { reason, version }: Rejection): void {
    if (version === undefined) return;
    if (version.uid !== this.#version?.uid) this.#useVersion(version);
    this.#config.want(rejection(error, { reason, version }));
  }

  released(rendered: Rendered, { owned, watchedResources }: MergedConfig): void {
    this.#follow();
    const { plan } = rendered;
    if (plan.events !== this.#released?.rendered.plan.events)
      this.#events.released(plan.events.map((event) => this.#located(event)));
    const { input } = this.#options.controller.status();
    if (input !== undefined) {
      this.#pluginStatuses.want(input);
      this.#pluginResources.touch();
      this.#addresses.want(() =>
        this.#options.kinds.map((kind) => ({
          ...kind,
          ...kind.served(input.view),
          ignored: ignoredFields(kind, watchedResources),
        })),
      );
    }
    this.#conditions.want(plan.statuses);
    this.#released = { rendered, ...(owned[PUBLISH_KEY] as PublishSettings) };
    if (this.#version === undefined) this.#events.problems([]);
    else this.#wantOwned(this.#released, this.#version);
  }

  #report(source: 'templates' | 'plugins', problems: readonly Occurrence[]): void {
    this.#problems.set(source, problems);
    if (this.#problems.has('templates')) this.#events.problems([...this.#problems.values()].flat());
  }

  /** Fills in the namespace of an Event about the config or a library, which renders do not know. */
  #located(event: PlannedEvent): PlannedEvent {
    const { object } = event;
    const namespace = this.#version?.namespace;
    return namespace === undefined || object.apiVersion !== configResource.apiVersion
      ? event
      : { ...event, object: { ...object, namespace } };
  }

  statusesChanged(): void {
    this.#pluginStatuses.touch();
  }

  record(occurrence: Occurrence): void {
    this.#events.record(occurrence);
  }

  applied(outcomes: readonly Outcome[]): void {
    this.#haproxyCfg.applied(outcomes);
    this.#cfg.touch();
  }

  quarantined({ released, all }: QuarantineChange): void {
    this.#events.held(all);
    for (const object of released) this.#events.record(releasedOccurrence(object));
  }

  /** Missing rights and wrong credentials, for the health check. */
  get problem(): string | undefined {
    // Resources of plugins are left out: a tenant's quota or policy can refuse them, which must not fail the health check.
    const writers = this.#writers.filter((writer) => writer !== this.#pluginResources);
    return refusalProblem(writers.flatMap(({ refusal }) => refusal ?? []));
  }

  termChanged(): void {
    const term = this.#options.term();
    this.#released = undefined;
    this.#problems.clear();
    this.#events.termChanged(term);
    for (const writer of this.#writers) writer.termChanged();
    if (!term.leader) return;
    // Also emit Events for objects that were quarantined before this process became the leader.
    this.#events.held(this.#options.controller.status().quarantine ?? []);
  }

  /** Resolves after the process was stopped and no write is running. */
  async run(): Promise<void> {
    const { signal } = this.#options;
    const term = this.#options.term();
    if (term.leader) this.#events.termChanged(term);
    await Promise.all([...this.#writers.map((writer) => writer.run(signal)), this.#service?.run(signal)]);
    this.#stopFollowing?.();
    await this.#events.idle();
  }

  get #writers(): readonly Pick<Writer<unknown>, 'run' | 'termChanged' | 'refusal'>[] {
    return [
      this.#config,
      this.#addresses,
      this.#conditions,
      this.#resources,
      this.#cfg,
      this.#reported,
      this.#pluginStatuses,
      this.#pluginResources,
    ];
  }

  get #currentAddresses(): readonly Address[] {
    return this.#service?.current ?? this.#options.addresses;
  }

  /**
   * Tracks the config object. If it was recreated, its owned objects were garbage-collected and are written again here,
   * since unchanged content triggers no deployment.
   */
  #useVersion(version: ConfigVersion): void {
    const isAnother = version.uid !== this.#version?.uid;
    this.#version = version;
    this.#pluginResources.want(version);
    if (isAnother && this.#released !== undefined) this.#wantOwned(this.#released, version);
  }

  #wantOwned(released: Omit<DesiredCfg, 'config'>, config: ConfigVersion): void {
    this.#resources.want({ declared: released.rendered.plan.k8sResources, config });
    this.#cfg.want({ ...released, config });
  }

  /** Updates the HAProxyCfg whenever the HAProxy pods, or the configurations that they run, change. */
  #follow(): void {
    this.#stopFollowing ??= this.#options.fleet()?.onChange(() => this.#cfg.touch());
  }

  #writer<T>(parts: Pick<WriterOptions<T>, 'what' | 'ofTerm' | 'write' | 'pace'>): Writer<T> {
    const { term, clock, log } = this.#options;
    return new Writer({ ...parts, term, clock, log });
  }

  #inventory<S extends z.ZodType>(document: string, schema: S, empty: z.output<S>): Inventory<S> {
    const { store, log } = this.#options;
    return new Inventory({ store, document, schema, empty, log });
  }
}
