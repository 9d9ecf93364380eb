import type {
  Finding,
  Outcome,
  QuarantineChange,
  QuarantinedObject,
  RenderPlan,
} from '@haptic/core/contract';
import type { ServedRoute } from '@haptic/routing';

export interface Serving {
  readonly url: string;
  /** The URL of the inspection web page, unless it is disabled. */
  readonly page?: string | undefined;
  readonly haproxyVersion: string;
  readonly routes: readonly ServedRoute[];
}

export interface AppliedChange {
  readonly plan: RenderPlan;
  readonly outcome: Outcome;
  /** The object changes behind this deployment, e.g. `updated ingresses default/shop`. Empty for a configuration change. */
  readonly changes: readonly string[];
  /** From the first change event to the outcome. */
  readonly durationMs: number;
}

/** A deployed plan that `haproxy -c` refused later. Pods return to the last accepted plan. */
export interface RefusedChange extends Pick<AppliedChange, 'changes'> {
  readonly planId: string;
  /** Errors, without warnings. */
  readonly findings: readonly Finding[];
}

/** Reports what `haptic up` does, as text or JSON. Problems are logged instead. */
export interface Reporter {
  starting(): void;
  /** Called when HAProxy has loaded the first plan. */
  serving(serving: Serving): void;
  /** Called with the URLs of hosts that got a certificate. */
  secured(urls: readonly string[]): void;
  applied(change: AppliedChange): void;
  refused(change: RefusedChange): void;
  /** Called when an object is quarantined, and when the reason changes. */
  held(object: QuarantinedObject): void;
  released(object: QuarantineChange['released'][number]): void;
  /** Called with each line of the access log. */
  request(line: string): void;
  stopping(): void;
}
