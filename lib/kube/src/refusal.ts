import { apiErrorOf, isApiError, type ApiError } from './api-error.ts';

/**
 * The API server's refusal, if only a person can resolve it: wrong credentials or a missing permission. Undefined for
 * all other failures. A namespace that is being deleted refuses new objects with the same status, but that ends by
 * itself.
 */
export function refusalOf(error: unknown): ApiError | undefined {
  const answer = apiErrorOf(error);
  if (answer?.code === 401) return answer;
  return answer?.code === 403 && !endsItsNamespace(answer) ? answer : undefined;
}

/** Whether a 403 is due to a terminating namespace. Only its message distinguishes it from an RBAC error. */
export function endsItsNamespace(error: unknown): boolean {
  return isApiError(error, 403) && error.message.includes('is being terminated');
}

/** Advice to append to a 401 or 403 error. Quotas and admission plugins also answer 403, so the message is checked. */
export function remedyOf({ code, message }: ApiError, server: string): string {
  if (code === 401) return `; renew the credentials for ${server}`;
  const isMissingRight = code === 403 && /cannot \w+ (?:resource|path) /.test(message);
  return isMissingRight ? `; grant this right on ${server} with a Role or ClusterRole` : '';
}

/** How many authorisation errors are shown. One missing permission usually causes several. */
const MAX_SHOWN = 5;

/** Joins authorisation errors into one message of bounded length; undefined if there are none. */
export function refusalProblem(refusals: readonly string[]): string | undefined {
  const different = [...new Set(refusals)];
  if (different.length === 0) return undefined;
  const more = different.length - MAX_SHOWN;
  return [...different.slice(0, MAX_SHOWN), ...(more > 0 ? [`and ${more} more`] : [])].join('; ');
}
