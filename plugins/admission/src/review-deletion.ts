import type {
  Clock,
  ControllerAccess,
  DeletionReview,
  KubeObject,
  Log,
  RenderInput,
  ReviewCollector,
} from '@haptic/core/contract';
import { unlessAborted } from '@haptic/core/tools';
import { apiVersionOf, withOutcome, type ReviewAnswer, type ReviewRequest } from './review.ts';

export interface DeletionsOptions {
  readonly controller: Pick<ControllerAccess, 'served'>;
  readonly review: () => DeletionReview | undefined;
  /** Reads a namespace from the API server, since most configurations watch none. */
  readonly namespace: (name: string, signal: AbortSignal) => Promise<KubeObject | undefined>;
  readonly deadlineMs: number;
  readonly clock: Pick<Clock, 'sleep'>;
  readonly log: Log;
}

const ALLOWED: ReviewAnswer = Object.freeze({ allowed: true });

/** More are admitted at once, so that deletions leave the server's room to other changes. */
export const MOST_OPEN = 64;

/** Time for the watches to deliver what the client has done just before, such as the deletion of a promise. */
const CATCH_UP_MS = 300;

/** Answers requests about deletions. No validator is asked, and a deletion without a review is admitted. */
export class Deletions {
  readonly #options: DeletionsOptions;
  #open = 0;

  constructor(options: DeletionsOptions) {
    this.#options = options;
  }

  /** A denial is confirmed by a second review, if there is time. */
  async answer(request: ReviewRequest, signal: AbortSignal): Promise<ReviewAnswer> {
    const first = await withOutcome(request, (admitted) => this.#review(request, admitted, signal));
    if (first.allowed) return first;
    if (await this.#isTerminating(request.namespace, signal)) return ALLOWED;
    await this.#options.clock.sleep(CATCH_UP_MS, signal).catch(() => undefined);
    return await withOutcome(request, async (admitted) => {
      const second = await this.#review(request, admitted, signal);
      return signal.aborted ? first : second;
    });
  }

  /** `kubectl delete -f` may delete a namespace before its objects, and a finalizer may wait for them. They are lost in any case. */
  async #isTerminating(name: string | undefined, signal: AbortSignal): Promise<boolean> {
    if (!name) return false;
    try {
      return 'deletionTimestamp' in ((await this.#options.namespace(name, signal))?.metadata ?? {});
    } catch (error) {
      this.#options.log.warn(
        { err: error, namespace: name },
        'cannot tell whether a namespace is being deleted',
      );
      return false;
    }
  }

  async #review(
    request: ReviewRequest,
    admitted: Promise<boolean> | undefined,
    signal: AbortSignal,
  ): Promise<ReviewAnswer> {
    const { controller, deadlineMs, log } = this.#options;
    const [served, review] = [controller.served(), this.#options.review()];
    if (served === undefined || review === undefined || request.operation !== 'DELETE') return ALLOWED;
    const watches = review.watches(served.config).filter((watch) => holds(served, watch, request));
    if (watches.length === 0 || !request.oldObject) return ALLOWED;
    if (this.#open >= MOST_OPEN) return unreviewed('too many wait');
    const findings: Parameters<ReviewCollector['add']>[0][] = [];
    const isForced = request.options?.gracePeriodSeconds === 0;
    const deletion = {
      served,
      watches,
      object: request.oldObject as KubeObject,
      isForced,
      deadlineMs,
      admitted,
    };
    this.#open += 1;
    try {
      await unlessAborted(review.review(deletion, { add: (one) => findings.push(one) }, signal), signal);
    } catch (error) {
      if (signal.aborted) return unreviewed('there was no time');
      log.warn({ err: error }, 'cannot review a deletion');
      return unreviewed("the controller's log has the reason");
    } finally {
      this.#open -= 1;
    }
    const texts = (severity: string): readonly string[] =>
      findings.filter((one) => one.severity === severity).map(({ judge, message }) => `${judge}: ${message}`);
    const errors = texts('error');
    return errors.length > 0
      ? { allowed: false, code: 403, message: errors.join('\n') }
      : { allowed: true, warnings: texts('warning') };
  }
}

/** False for an object of another controller, since the store has dropped it. */
function holds({ config, view }: RenderInput, watch: string, request: ReviewRequest): boolean {
  const { resource, namespace = '', name = '' } = request;
  const { resources, apiVersions } = config.watchedResources[watch]!;
  return (
    resources === resource.resource &&
    apiVersions.includes(apiVersionOf(request)) &&
    view.watches.includes(watch) &&
    view.watch(watch).get(namespace, name) !== undefined
  );
}

function unreviewed(why: string): ReviewAnswer {
  return { allowed: true, warnings: [`the effects of this deletion were not checked: ${why}`] };
}
