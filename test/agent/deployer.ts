import type { DeployPlan, Operation, Rendered } from '@haptic/core/contract';
import { PROTOCOL_VERSION, type ApplyMessage, type Prelude } from '@haptic/agent/protocol';
import { diff } from '@haptic/renderer/plan';
import { PlanChunks } from '../../plugins/deploy-agent/src/transfer/plan-chunks.ts';
import { applyMessage } from '../../plugins/deploy-agent/src/client/apply-message.ts';
import { preludeOf } from '../../plugins/deploy-agent/src/transfer/prelude.ts';
import type { Pod, Reply } from './pod.ts';
import { Renderer, type RendererOptions, type World } from './world.ts';

/** The parts of a pod that a controller uses. */
export type DeployTarget = Pick<Pod, 'port' | 'tlsPort' | 'workerSocket' | 'state' | 'apply'>;

/** Number of spare backends. Before 3.4 backends cannot be added at run time. */
export function sparesFor(minor: string): number {
  return minor === '3.0' || minor === '3.2' ? 2 : 0;
}

/** A plan and the answer of the agent. */
export interface Deployed {
  readonly plan: DeployPlan;
  readonly reply: Reply;
}

/** A controller of one pod, whose steps a test can call separately. */
export class Deployer {
  readonly #renderer: Renderer;
  readonly #pod: DeployTarget;
  readonly #chunks = new PlanChunks();
  #applied: Rendered | undefined;
  #loaded: ReadonlySet<string> = new Set();
  #sentChunks: ReadonlySet<string> = new Set();
  #token = { epoch: 1, seq: 0 };

  constructor(pod: DeployTarget, options: RendererOptions = {}) {
    this.#pod = pod;
    this.#renderer = new Renderer(pod, options);
  }

  render(world: World): Rendered {
    return this.#renderer.render(world, this.#applied?.plan);
  }

  /** The last deployed render. */
  get applied(): Rendered | undefined {
    return this.#applied;
  }

  async plan(next: Rendered): Promise<DeployPlan> {
    const { ops, haproxyVersion } = await this.#pod.state('plan=0&files=0');
    return diff({
      next: next.plan,
      pod: {
        name: 'pod',
        ops,
        loadedProfiles: this.#loaded,
        ...(haproxyVersion !== null && { haproxyVersion }),
        ...(this.#applied !== undefined && { baseline: this.#applied.plan }),
      },
    });
  }

  /** The apply for a plan. */
  message(next: Rendered, plan: DeployPlan): ApplyMessage {
    this.#token = { ...this.#token, seq: this.#token.seq + 1 };
    return applyMessage({
      rendered: next,
      protocol: PROTOCOL_VERSION,
      token: this.#token,
      expect: this.#applied?.plan.id ?? null,
      mode: plan.mode === 'reload' ? 'reload' : 'auto',
      changes: plan,
      validated: false,
      chunks: this.#chunks,
      lacksChunk: (digest) => !this.#sentChunks.has(digest),
      before: this.#applied,
      lacks: ({ digest }) => !this.#applied?.plan.files.some((file) => file.digest === digest),
    });
  }

  /** The prelude of a message; undefined for a reload. */
  prelude(rendered: Rendered, { ops = [], token, mode }: ApplyMessage): Prelude | undefined {
    if (mode !== 'auto' || this.#applied === undefined) return undefined;
    return preludeOf({ rendered, before: this.#applied.plan, ops: ops as Operation[], token });
  }

  /** The apply that returns the pod to its last known good. */
  revert(): ApplyMessage {
    this.#token = { ...this.#token, seq: this.#token.seq + 1 };
    const applied = this.#applied?.plan.id ?? '';
    return {
      planId: applied,
      textId: '',
      files: [],
      mode: 'revert_lkg',
      expect: applied,
      token: this.#token,
    };
  }

  /** Continues after writes of another controller, whose last token had this number. */
  skipTo(seq: number): void {
    this.#token = { ...this.#token, seq };
  }

  deploy(world: World): Promise<Deployed> {
    return this.bring(this.render(world));
  }

  async bring(next: Rendered): Promise<Deployed> {
    const plan = await this.plan(next);
    const reply = await this.#pod.apply(this.message(next, plan));
    this.note(next, reply);
    return { plan, reply };
  }

  note(next: Rendered, { status, body }: Reply): void {
    if (status !== 200 || body.outcome === 'rejected') return;
    this.#applied = next;
    this.#sentChunks = new Set(this.#chunks.of(next.plan).map(({ digest }) => digest));
    if (body.outcome === 'reload') this.#loaded = new Set(Object.keys(next.plan.profiles));
  }
}
