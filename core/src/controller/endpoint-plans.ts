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

/** Plans that change only endpoints, for pods that must not load the new render yet. Endpoint changes never wait for a reload. */
export class EndpointPlans {
  readonly #plan: (next: RenderPlan, pod: Pod) => DeployPlan;
  readonly #renderer: Pick<Renderer, 'withEndpoints'>;
  /** Renders that were sent to pods, by plan id. */
  readonly #known = new Map<string, Rendered>();

  constructor(plan: (next: RenderPlan, pod: Pod) => DeployPlan, renderer: Pick<Renderer, 'withEndpoints'>) {
    this.#plan = plan;
    this.#renderer = renderer;
  }

  remember(rendered: Rendered): void {
    const { id } = rendered.plan;
    this.#known.delete(id);
    this.#known.set(id, rendered);
  }

  keepOnly(pods: readonly Pod[]): void {
    const reported = new Set(pods.map(({ baseline }) => baseline?.id));
    const recent = new Set([...this.#known.keys()].slice(-KEPT));
    for (const id of this.#known.keys()) if (!reported.has(id) && !recent.has(id)) this.#known.delete(id);
  }

  /** Adds fallbacks to a plan that needs a reload: `meanwhile` updates only endpoints, `replan` plans a modified render instead. */
  complete(plan: DeployPlan, pod: Pod, next: Rendered): DeployPlan {
    if (plan.mode !== 'reload') return plan;
    const replan = (variant: Rendered): DeployPlan => {
      this.remember(variant);
      return this.complete(this.#plan(variant.plan, pod), pod, variant);
    };
    const meanwhile = { meanwhile: () => this.#meanwhile(pod, next) };
    return Object.freeze({ ...plan, replan, ...(plan.inPlaceOps.length > 0 && meanwhile) });
  }

  #meanwhile(pod: Pod, next: Rendered): Meanwhile | undefined {
    const before = this.#known.get(pod.baseline?.id ?? '');
    const rendered = before && this.#renderer.withEndpoints(before, next);
    if (rendered === undefined) return undefined;
    const plan = this.#plan(rendered.plan, pod);
    if (plan.mode !== 'runtime' || !plan.ops.every(({ op }) => IN_PLACE_OPS.has(op))) return undefined;
    this.remember(rendered);
    return { rendered, plan };
  }
}
