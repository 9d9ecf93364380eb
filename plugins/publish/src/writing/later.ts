import { Retry } from '@haptic/core/contract';
import { apiErrorOf } from '@haptic/kube';

/** Thrown to request another write pass. `unanswered` is true if a request got no response and may still take effect. */
export class Later extends Retry {
  readonly unanswered: boolean;

  /** @param options `cause`: an authentication or RBAC error of the pass, which the health check then reports. */
  constructor(
    message: string,
    { unanswered = false, cause }: { readonly unanswered?: boolean; readonly cause?: Error | undefined } = {},
  ) {
    super(message, { cause });
    this.unanswered = unanswered;
  }
}

/** Thrown at the end of a write pass that tried all objects, if some of them failed. Only those need another attempt. */
export class ObjectsFailed extends Later {}

/** Whether a request may have been carried out, or may still be. */
export function isUnanswered(error: unknown): boolean {
  if (error instanceof Later) return error.unanswered;
  const answer = apiErrorOf(error);
  // After a timeout response from the API server or a proxy, the outcome is unknown too.
  return answer === undefined ? error instanceof Retry : answer.code >= 500;
}
