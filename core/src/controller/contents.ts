import {
  Cancelled,
  NO_CONTENTS,
  RenderAwaitsContent,
  RenderError,
  Retry,
  type Clock,
  type ContentRequest,
  type Contents,
  type ContentSource,
  type Rendered,
} from '../contract/index.ts';
import { DeadlineExceeded, withDeadline } from '../tools/deadline.ts';
import { verdictError, type Evaluation } from '../pipeline/index.ts';

/** Renders the live objects with these fetched URL bodies, and runs all validators. */
export type Evaluate = (contents: Contents) => Promise<Evaluation>;

/** A render that passed validation, and the fetched URL bodies that it used. */
export interface Passed {
  readonly evaluation: Evaluation;
  readonly contents: Contents;
}

/** The validation results of newly fetched URL bodies. */
export interface ValidatedContents {
  readonly passed?: Passed | undefined;
  readonly refused: readonly { readonly contents: Contents; readonly reason: Error }[];
  /** Why validation was inconclusive for some URL bodies. They stay pending. */
  readonly undecided?: Error;
}

/** The configuration whose templates fetch URLs: the serving one, a new one under validation, or one that is validated beside it at a start. */
export type Requester = 'serving' | 'candidate' | 'successor';

/** Limit of renders to discover the URLs that a new configuration fetches. A URL may depend on the content of another one. */
const MOST_ROUNDS = 8;

/** How long a new configuration waits for its URLs to be fetched, while another configuration serves. */
const LIVE_PATIENCE_MS = 2_000;

type Attempt = { readonly passed: Passed } | { readonly passed?: never; readonly error: Error };

async function attempt(evaluate: Evaluate, contents: Contents): Promise<Attempt> {
  try {
    const evaluation = await evaluate(contents);
    const { verdict } = evaluation;
    return verdict.kind === 'passed'
      ? { passed: { evaluation, contents } }
      : { error: verdictError(verdict) };
  } catch (error) {
    if (error instanceof Cancelled || !(error instanceof Error)) throw error;
    return { error };
  }
}

/** The URLs that templates asked to fetch in a render that was refused or threw an error. */
function requestsOf(failed: unknown): readonly ContentRequest[] {
  if (failed instanceof RenderError || failed instanceof RenderAwaitsContent) return failed.requests;
  return (failed as Partial<Rendered>).requests ?? [];
}

function merged(below: Contents, above: Iterable<readonly [string, string]>): Contents {
  return new Map([...below, ...above]);
}

/**
 * Tracks contents, the URL bodies of `http.fetch`: which ones templates request, and which ones renders may read. A
 * pending content is accepted only after all validators passed a render of the live objects with it. Without a source
 * there are no contents.
 */
export class FetchedContents {
  readonly #source: ContentSource | undefined;
  readonly #clock: Clock;
  readonly #requests: Record<Requester, readonly ContentRequest[]> = {
    serving: [],
    candidate: [],
    successor: [],
  };
  #wanted = '[]';
  #isServing = false;
  /** Fetched contents that were part of a render which passed validation. */
  #validated: Contents = NO_CONTENTS;

  constructor(source: ContentSource | undefined, clock: Clock) {
    this.#source = source;
    this.#clock = clock;
  }

  /** The fetched contents that renders may read. */
  get accepted(): Contents {
    return this.#source?.accepted() ?? NO_CONTENTS;
  }

  /** Replaces the URLs to fetch by those that a completed render asked for. */
  setRequests(requester: Requester, { requests = [] }: Pick<Rendered, 'requests'>): void {
    this.#requests[requester] = requests;
    const { serving, candidate, successor } = this.#requests;
    // If both configurations request a URL, the fetch options of the serving one win.
    const all = new Map([...successor, ...candidate, ...serving].map((request) => [request.key, request]));
    const text = JSON.stringify(Array.from(all.values(), ({ key, options }) => [key, options]));
    if (text === this.#wanted) return;
    this.#wanted = text;
    this.#source?.want([...all.values()]);
  }

  /** Adds the URLs that a failed render asked for. None are removed, since the render may have stopped early. */
  addRequests(requester: Requester, failed: unknown): void {
    const requests = requestsOf(failed);
    if (requests.length === 0) return;
    const keys = new Set(requests.map(({ key }) => key));
    const known = this.#requests[requester].filter(({ key }) => !keys.has(key));
    this.setRequests(requester, { requests: [...known, ...requests] });
  }

  /** Whether a render uses a URL body that is not validated yet. It must then pass all validators before it is deployed. */
  isUnvalidated({ requests = [] }: Pick<Rendered, 'requests'>, contents: Contents = NO_CONTENTS): boolean {
    return requests.some(({ key }) => contents.has(key) && contents.get(key) !== this.#validated.get(key));
  }

  /**
   * Called when a new configuration is accepted. Accepts the URL bodies that it used, and retries refused ones.
   *
   * @returns the URL bodies that renders read from now on
   */
  adopt({ rendered }: Pick<Evaluation, 'rendered'>, contents: Contents = NO_CONTENTS): Contents {
    this.#isServing = true;
    this.#source?.accept(contents);
    this.#requests.candidate = [];
    this.passed(rendered, contents);
    this.#source?.reconsider();
    return this.accepted;
  }

  /**
   * Renders and validates a new configuration. For a URL that has no validated body yet, it uses the unvalidated one. It waits for one
   * attempt to fetch each requested URL; otherwise the first render after a start would lack bodies that arrive a moment later.
   * @throws the error of the last evaluation
   * @throws Cancelled when the signal aborts; the new configuration's URL requests are dropped.
   */
  async evaluateCandidate(
    evaluate: Evaluate,
    signal: AbortSignal,
    requester: Requester = 'candidate',
  ): Promise<Passed> {
    const awaited = new Set<string>();
    for (let round = 1; ; round++) {
      const contents = this.#firstContents();
      const outcome = await evaluate(contents).then(
        (evaluation) => ({ evaluation }),
        (error: unknown) => ({ error }),
      );
      if (signal.aborted)
        throw new Cancelled('the configuration is no longer wanted', { cause: signal.reason });
      if ('evaluation' in outcome) this.setRequests(requester, outcome.evaluation.rendered);
      else this.addRequests(requester, outcome.error);
      const missing = this.#requests[requester]
        .map(({ key }) => key)
        .filter((key) => !contents.has(key) && !awaited.has(key));
      if (missing.length > 0 && round < MOST_ROUNDS) {
        for (const key of missing) awaited.add(key);
        await this.#fetchAttempted(missing, signal);
        const found = this.#firstContents();
        if (missing.some((key) => found.has(key))) continue;
      }
      if ('error' in outcome) throw outcome.error;
      return { ...outcome, contents };
    }
  }

  /** Whether the serving configuration requests a URL whose new body awaits validation. */
  get hasPending(): boolean {
    return this.#pending().size > 0;
  }

  /**
   * Validates all newly fetched URL bodies in one render. If it fails but passes without them, each body is validated alone, so that
   * a bad one does not block the others. Pass the result to `settle` to accept or refuse the bodies.
   * @throws Cancelled
   */
  async validate(evaluate: Evaluate): Promise<ValidatedContents> {
    const pending = this.#pending();
    if (pending.size === 0) return { refused: [] };
    const all = await attempt(evaluate, merged(this.accepted, pending));
    if (all.passed) return { passed: all.passed, refused: [] };
    if (all.error instanceof Retry) return { refused: [], undecided: all.error };
    const without = await attempt(evaluate, this.accepted);
    // The render fails without the new contents too, so the cause is an object or a validator.
    if (!without.passed) {
      const { error } = without;
      return { refused: [], undecided: error instanceof RenderAwaitsContent ? all.error : error };
    }
    if (pending.size === 1) return { refused: [{ contents: pending, reason: all.error }] };
    return await this.#validateEach(evaluate, pending);
  }

  /** Accepts or refuses the validated URL bodies. Returns whether the bodies that renders read have changed. */
  settle({ passed, refused }: ValidatedContents): boolean {
    for (const { contents, reason } of refused) this.#source?.refuse(contents, reason);
    if (passed === undefined) return false;
    this.#source?.accept(passed.contents);
    this.#markValidated(passed.evaluation.rendered, passed.contents);
    return true;
  }

  /** Marks these URL bodies as validated, after a render of the serving configuration passed with them. */
  passed(rendered: Pick<Rendered, 'requests'>, contents: Contents = NO_CONTENTS): void {
    this.#markValidated(rendered, contents);
    this.setRequests('serving', rendered);
  }

  #markValidated(rendered: Pick<Rendered, 'requests'>, contents: Contents): void {
    const used = (rendered.requests ?? []).flatMap(({ key }) => {
      const text = contents.get(key);
      return text === undefined ? [] : [[key, text] as const];
    });
    const known = [...this.#validated].filter(([key]) => contents.has(key));
    this.#validated = new Map([...known, ...used]);
  }

  async #validateEach(evaluate: Evaluate, pending: Contents): Promise<ValidatedContents> {
    const refused = [];
    let passed: Passed | undefined;
    for (const single of pending) {
      const next = await attempt(evaluate, merged(passed?.contents ?? this.accepted, [single]));
      if (next.passed) passed = next.passed;
      else if (next.error instanceof Retry) return { passed, refused, undecided: next.error };
      else refused.push({ contents: new Map([single]), reason: next.error });
    }
    return { passed, refused };
  }

  async #fetchAttempted(keys: readonly string[], signal: AbortSignal): Promise<void> {
    const source = this.#source;
    if (source === undefined) return;
    const ms = this.#isServing ? LIVE_PATIENCE_MS : Infinity;
    try {
      await withDeadline((ended) => source.attempted(keys, ended), { ms, signal, clock: this.#clock });
    } catch (error) {
      if (!(error instanceof DeadlineExceeded)) throw error;
    }
  }

  /** Fetched contents that await validation. Only those that the current configuration reads, because no render would test the others. */
  #pending(): Contents {
    const keys = new Set(this.#requests.serving.map(({ key }) => key));
    return new Map([...(this.#source?.pending() ?? [])].filter(([key]) => keys.has(key)));
  }

  /** The accepted URL bodies, plus the unvalidated body of each URL that has no accepted one. */
  #firstContents(): Contents {
    return merged(this.#source?.pending() ?? NO_CONTENTS, this.accepted);
  }
}
