import type { OwnedKey } from '../config/index.ts';
import {
  ALWAYS_LEADER,
  Bug,
  CONTENT_SOURCE,
  FLEET,
  VALIDATOR_BINARY,
  METER,
  RENDERER,
  RESOURCE_SOURCE,
  STATE_STORE,
  TERM,
  type Clock,
  type ControllerStatus,
  type Hooks,
  type Log,
  type Meter,
  type Proposal,
  type ProposalAnswer,
  type ProposalOptions,
  type RenderInput,
} from '../contract/index.ts';
import { noMeter, type EnabledPlugin, type Host } from '../host/index.ts';
import { RelayMeter } from '../host/meter.ts';
import { renderOnce, type OnceOptions, type Pipeline, type RenderedOnce } from '../pipeline/index.ts';
import { Quarantine, type SecurityFieldsOfKinds } from '../quarantine/index.ts';
import { FormerConfig, Proposals } from '../proposals/index.ts';
import { validateOnce, type Validated, type ValidateOptions } from '../validation-tests/index.ts';
import { Loop } from './loop.ts';
import { WithheldConfig } from './withheld-config.ts';

export interface ControllerOptions {
  /** The plugins with their options, in the order in which `createController` sets them up. */
  readonly plugins: readonly EnabledPlugin<Hooks>[];
  readonly log: Log;
  readonly meter?: Meter;
  /** Configuration keys of plugins that are not enabled: validated, and without effect. */
  readonly foreignKeys?: readonly OwnedKey[];
  readonly clock?: Clock;
}

export interface ControllerParts {
  readonly host: Host<Hooks>;
  readonly pipeline: Pipeline;
  /** Registers a listener for possible changes of the configuration. */
  readonly onConfigChange: (listener: () => void) => void;
  readonly security: SecurityFieldsOfKinds;
}

/** A host of plugins with the pipeline and the reconcile loop. Nothing runs before `run`, `renderOnce` or `validate`. */
export class Controller implements AsyncDisposable {
  readonly host: Host<Hooks>;
  readonly pipeline: Pipeline;
  readonly #parts: ControllerParts;
  readonly #options: ControllerOptions & { readonly clock: Clock };
  readonly #proposals: Proposals;
  #loop: Loop | undefined;
  #ending: 'stopping' | 'stopped' | undefined;

  constructor(parts: ControllerParts, options: ControllerOptions & { readonly clock: Clock }) {
    this.host = parts.host;
    this.pipeline = parts.pipeline;
    this.#parts = parts;
    this.#options = options;
    this.#proposals = new Proposals({
      pipeline: parts.pipeline,
      review: parts.host.hooks.review,
      served: () => this.served(),
      clock: options.clock,
    });
  }

  status(): ControllerStatus {
    if (this.#loop === undefined) return { phase: 'idle' };
    return { ...this.#loop.status, ...(this.#ending && { phase: this.#ending }) };
  }

  /**
   * Reconciles until the signal aborts, then resolves when all work has ended. An invalid configuration does not end it: that is
   * logged, reported to `configRejected`, and tried again when the configuration changes.
   */
  async run(signal: AbortSignal): Promise<void> {
    if (this.#loop !== undefined) throw new Bug('a controller runs once');
    const { clock, log } = this.#options;
    const { host, pipeline } = this;
    const terms = host.tryUse(TERM);
    const [source, store] = [host.use(RESOURCE_SOURCE), host.tryUse(STATE_STORE)];
    const former = new FormerConfig({ ...this.#once, hooks: host.hooks, source, store }, signal);
    const withheld = new WithheldConfig({ store, clock, log });
    const options = {
      quarantine: this.#newQuarantine(),
      former,
      withheld,
      renderer: host.use(RENDERER),
      hooks: host.hooks,
      pipeline,
      source,
      contents: host.tryUse(CONTENT_SOURCE),
      fleet: host.use(FLEET),
      validator: host.use(VALIDATOR_BINARY),
      term: () => terms?.current() ?? ALWAYS_LEADER,
      clock,
      log: log.child({ component: 'controller' }),
    };
    const loop = new Loop(options, signal);
    this.#loop = loop;
    this.onConfigChange(() => loop.configChanged());
    const stopListening = terms?.onChange(() => {
      const { leader, epoch } = terms.current();
      host.hooks.leadership.call({ leader, epoch });
    });
    try {
      await loop.run();
    } finally {
      await Promise.all([former.close(), withheld.close()]);
      stopListening?.();
      this.#ending = 'stopped';
    }
  }

  /** Sets the status to `stopping`, so that clients send no new requests. The loop goes on working. */
  announceStop(): void {
    this.#ending ??= 'stopping';
  }

  leadershipChanged(): void {
    this.#loop?.leadershipChanged();
  }

  /**
   * Loads the configuration, renders the current objects once and, unless disabled, asks all validators. Deploys
   * nothing.
   * @throws Refused
   */
  renderOnce(
    signal: AbortSignal,
    {
      judge = true,
      validate = judge,
    }: { readonly validate?: boolean; /** @deprecated Use `validate`. */ readonly judge?: boolean } = {},
  ): Promise<RenderedOnce> {
    const source = this.host.use(RESOURCE_SOURCE);
    return renderOnce({ ...this.#once, source }, signal, validate);
  }

  /** Loads, merges, compiles, and runs the configuration's tests. @throws Refused, also for a test that does not exist. */
  validate(signal: AbortSignal, options: ValidateOptions = {}): Promise<Validated> {
    return validateOnce(this.#once, signal, options);
  }

  /**
   * The configuration and objects on top of which proposals are validated. Undefined until a configuration was accepted, by this
   * process or an earlier one.
   */
  served(): RenderInput | undefined {
    return this.#loop?.served;
  }

  /** Validates a proposed change of one watched object against the live state. @throws Retry while no configuration serves. */
  validateProposal(
    proposal: Proposal,
    signal: AbortSignal,
    options?: ProposalOptions,
  ): Promise<ProposalAnswer> {
    return this.#proposals.validate(proposal, signal, options);
  }

  /** @deprecated Use `validateProposal`. */
  judgeProposal(...asked: Parameters<Controller['validateProposal']>): Promise<ProposalAnswer> {
    return this.validateProposal(...asked);
  }

  /** Registers a listener for possible configuration changes. `run` registers its own. */
  onConfigChange(listener: () => void): void {
    this.#parts.onConfigChange(listener);
  }

  /** Disposes the plugins in reverse order. */
  close(): Promise<void> {
    return this.host.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  get #once(): OnceOptions {
    const { host, pipeline } = this;
    const { clock, log } = this.#options;
    const [fleet, validator] = [host.tryUse(FLEET), host.tryUse(VALIDATOR_BINARY)];
    return { pipeline, hooks: host.hooks, clock, log, fleet, validator };
  }

  #newQuarantine(): Quarantine {
    const { clock, log, meter = noMeter } = this.#options;
    const { hooks } = this.host;
    return new Quarantine({
      clock,
      log: log.child({ component: 'quarantine' }),
      // The relay catches errors of the metrics plugin, so that they cannot break the reconcile loop.
      meter: new RelayMeter(this.host.tryUse(METER) ?? meter, log, clock),
      security: this.#parts.security,
      store: this.host.tryUse(STATE_STORE),
      onChange: (change) => hooks.quarantined.call(change),
    });
  }
}
