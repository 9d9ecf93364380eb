import type { ContentRequest } from './contents.ts';
import { formatProblem, Refused, Retry, type Problem } from './errors.ts';
import type { ObjectRef } from './object.ts';

/** A render that failed on a mistake in a template or in data. */
export class RenderError extends Refused {
  /** The objects that were rendered at that moment, if the template names them. */
  readonly objects: readonly ObjectRef[];
  /** The URLs that templates asked to fetch before the failure. */
  readonly requests: readonly ContentRequest[];

  constructor(
    problem: Problem,
    objects: readonly ObjectRef[],
    {
      requests = [],
      cause,
    }: { readonly requests?: readonly ContentRequest[]; readonly cause?: unknown } = {},
  ) {
    super([objects.length === 0 ? problem : { ...problem, objects }]);
    this.objects = objects;
    this.requests = requests;
    this.cause = cause;
  }
}

/** Thrown when a template needs a URL body that has not been fetched yet. No object is quarantined for it. */
export class RenderAwaitsContent extends Retry {
  /** The URLs that templates asked to fetch before the failure. */
  readonly requests: readonly ContentRequest[];

  constructor(problem: Problem, requests: readonly ContentRequest[], options?: ErrorOptions) {
    super(formatProblem(problem), options);
    this.requests = requests;
  }
}

/** A render that took longer than its deadline. */
export class RenderTimeout extends Error {
  override readonly name = 'RenderTimeout';
  /** `snippet:line:column` of the running expression. */
  readonly where: string;

  constructor(where: string, deadlineMs: number) {
    super(`${where}: the render took longer than ${deadlineMs} ms`);
    this.where = where;
  }
}
