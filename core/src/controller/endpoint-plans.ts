import {
  IN_PLACE_OPS,
  type DeployPlan,
  type Meanwhile,
  type Pod,
  type Rendered,
  type Renderer,
  type RenderPlan,
} from '../contract/index.ts';

/** How many recent renders are kept although no pod reports running them. A pod's report may arrive after newer renders were sent. */
const KEPT = 4;

/** A plan that no render produced: the plan `of` with newer endpoints, or without a listener. */
export interface Variant {
  readonly rendered: Rendered;
  readonly of: string;
}

/** Plans that change only endpoints, for pods that must not load the new render yet. Endpoint changes never wait for a reload. */
export class EndpointPlans {
  readonly #plan: (next: RenderPlan, pod: Pod) => DeployPlan;
  readonly #renderer: Pick<Renderer, 'withEndpoints'>;
  /** Renders that were sent to pods, by plan id. */
  readonly #known = new Map<string, Rendered>();
  /** Variants whose check is not queued yet, by plan id. */
  readonly #unchecked = new Map<string, Variant>();
  /** Set from HAProxy's refusal of a variant until it passes a render. Meanwhile endpoints wait for their render. */
  isStopped = false;

  constructor(plan: (next: RenderPlan, pod: Pod) => DeployPlan, renderer: Pick<Renderer, 'withEndpoints'>) {
    this.#plan = plan;
    this.#renderer = renderer;
  }

  remember(rendered: Rendered): void {
    const { id } = rendered.plan;
    this.#known.delete(id);
    this.#known.set(id, rendered);
  }

  addVariant(variant: Variant): void {
    this.remember(variant.rendered);
    this.#unchecked.set(variant.rendered.plan.id, variant);
  }

  /** Returns each variant once, when a pod reports it. */
  takeHeld(pods: readonly Pod[]): readonly Variant[] {
    const held = [...this.#unchecked].filter(([id]) => pods.some(({ applied }) => applied === id));
    for (const [id] of held) this.#unchecked.delete(id);
    return held.map(([, variant]) => variant);
  }

  keepOnly(pods: readonly Pod[]): void {
    const reported = new Set(pods.flatMap(({ baseline, applied }) => [baseline?.id, applied]));
    const recent = new Set([...this.#known.keys()].slice(-KEPT));
    for (const id of this.#known.keys()) if (!reported.has(id) && !recent.has(id)) this.#known.delete(id);
    for (const id of this.#unchecked.keys()) if (!this.#known.has(id)) this.#unchecked.delete(id);
  }

  /** Adds fallbacks to a plan that needs a reload: `meanwhile` updates only endpoints, `replan` plans a modified render instead. */
  complete(plan: DeployPlan, pod: Pod, next: Rendered): DeployPlan {
    if (plan.mode !== 'reload') return plan;
    const replan = (variant: Rendered): DeployPlan => {
      this.addVariant({ rendered: variant, of: next.plan.id });
      return this.complete(this.#plan(variant.plan, pod), pod, variant);
    };
    const meanwhile = { meanwhile: () => this.#meanwhile(pod, next) };
    return Object.freeze({ ...plan, replan, ...(plan.inPlaceOps.length > 0 && meanwhile) });
  }

  #meanwhile(pod: Pod, next: Rendered): Meanwhile | undefined {
    const before = this.#known.get(pod.baseline?.id ?? '');
    if (before === undefined || this.isStopped) return undefined;
    const rendered = this.#renderer.withEndpoints(before, next);
    if (rendered === undefined) return undefined;
    const plan = this.#plan(rendered.plan, pod);
    if (plan.mode !== 'runtime' || !plan.ops.every(({ op }) => IN_PLACE_OPS.has(op))) return undefined;
    this.addVariant({ rendered, of: before.plan.id });
    return { rendered, plan };
  }
}
