import { z } from 'zod';
import { Bug, Cancelled } from '../contract/errors.ts';
import type { Finding, ValidatorKind, ReportedFinding } from '../contract/finding.ts';
import { objectRefSchema } from '../contract/object.ts';
import type { Rendered } from '../contract/render-plan.ts';
import { isSecretPlace, SECRET_WORDS } from '../contract/secret-parts.ts';
import type { ValidatorCollector, ValidatorRecord } from '../host/validator-collector.ts';
import { messageOf } from '../tools/as-error.ts';

const Reported = z.strictObject({
  judge: z.string().min(1).optional(),
  severity: z.enum(['error', 'warning']),
  message: z.string().min(1),
  path: z.string().optional(),
  line: z.number().int().positive().optional(),
  column: z.number().int().positive().optional(),
  objects: z.array(objectRefSchema.extend({ uid: z.string().optional() })).optional(),
});

export interface FindingsOptions {
  /** Disables redaction of messages about secret sections. Only for users who supplied the objects themselves. */
  readonly showsSecrets?: boolean;
}

type State = 'running' | 'finished' | 'cancelled' | 'failed';

/** The findings of all validators of one kind in one run, and which validators finished. */
export class ValidatorFindings implements ValidatorCollector {
  readonly #kind: ValidatorKind;
  readonly #rendered: Rendered;
  readonly #options: FindingsOptions;
  readonly #entries: Entry[] = [];

  constructor(kind: ValidatorKind, rendered: Rendered, options: FindingsOptions = {}) {
    this.#kind = kind;
    this.#rendered = rendered;
    this.#options = options;
  }

  open(validator: string, signal: AbortSignal | undefined): ValidatorRecord {
    const entry = new Entry(
      validator,
      { kind: this.#kind, rendered: this.#rendered, ...this.#options },
      signal,
    );
    this.#entries.push(entry);
    return entry;
  }

  /** Always throws: findings must be added through a `ValidatorRecord`, which attributes them to a plugin. */
  add(): never {
    throw new Bug('a finding was added past the record of its validator');
  }

  get findings(): Finding[] {
    return this.#entries.flatMap((entry) => entry.findings);
  }

  /** Always throws: a missing answer must be reported through a `ValidatorRecord`, which attributes it to a plugin. */
  unanswered(): never {
    throw new Bug('a missing answer was noted past the record of its validator');
  }

  /** Whether a validator that finished found an error. Errors of unfinished validators are no verdict. */
  get refused(): boolean {
    return this.#entries.some((entry) => entry.refused);
  }

  /** The failure reason of each expected validator that did not finish. */
  unfinished(expected: readonly string[]): string[] {
    const reasons = this.#entries.flatMap((entry) => entry.unfinished);
    const missing = expected.slice(this.#entries.length).map((validator) => `${validator} was not asked`);
    return [...reasons, ...missing];
  }
}

interface EntryFacts extends FindingsOptions {
  readonly kind: ValidatorKind;
  readonly rendered: Rendered;
}

class Entry implements ValidatorRecord {
  readonly findings: Finding[] = [];
  state: State = 'running';
  #foundError = false;
  /** The external validators that this plugin called without getting an answer, each with the reason. */
  readonly #unanswered: string[] = [];
  readonly #validator: string;
  readonly #facts: EntryFacts;
  readonly #signal: AbortSignal | undefined;
  #garbled: Error | undefined;
  #reason = 'has not answered';

  constructor(validator: string, facts: EntryFacts, signal: AbortSignal | undefined) {
    this.#validator = validator;
    this.#facts = facts;
    this.#signal = signal;
  }

  readonly collector = Object.freeze({
    add: (finding: ReportedFinding): void => this.#add(finding),
    unanswered: (validator: string, message: string): void => this.#noteUnanswered(validator, message),
  });

  finish(): void {
    if (this.#garbled !== undefined) this.fail(this.#garbled);
    else if (this.#signal?.aborted === true) this.fail(new Cancelled());
    else this.state = 'finished';
  }

  fail(error: unknown): void {
    if (error instanceof Cancelled || this.#signal?.aborted === true) {
      this.state = 'cancelled';
      this.#reason = 'was cancelled';
      return;
    }
    const text = messageOf(error);
    const prefix = `${this.#validator}: `;
    this.#reason = text.startsWith(prefix) ? text.slice(prefix.length) : text;
    this.#put({ severity: 'error', message: this.#reason });
    this.state = 'failed';
  }

  get refused(): boolean {
    return this.state === 'finished' && this.#foundError;
  }

  get unfinished(): readonly string[] {
    return this.state === 'finished' ? this.#unanswered : [`${this.#validator}: ${this.#reason}`];
  }

  /** Drops findings that a validator reports after its deadline. */
  #add(reported: ReportedFinding): void {
    if (this.state !== 'running') return;
    this.#checkReported(reported);
    this.#put(reported);
    this.#foundError ||= reported.severity === 'error';
  }

  #noteUnanswered(validator: string, message: string): void {
    if (this.state !== 'running') return;
    const finding = { judge: validator, severity: 'error', message } as const;
    this.#checkReported(finding);
    this.#put(finding);
    this.#unanswered.push(`${validator}: ${message}`);
  }

  #checkReported(reported: ReportedFinding): void {
    const result = Reported.safeParse(reported);
    if (result.success) return;
    // Remember the error: the validator may catch it, and would then seem to have found nothing.
    this.#garbled ??= new TypeError(`reported a garbled finding: ${z.prettifyError(result.error)}`);
    throw this.#garbled;
  }

  #put(reported: ReportedFinding): void {
    const { path, line } = reported;
    const { kind, rendered, showsSecrets = false } = this.#facts;
    const provenance = path === undefined || line === undefined ? undefined : rendered.locate(path, line);
    const isHidden = !showsSecrets && path !== undefined && isSecretPlace(rendered, path, line);
    this.findings.push(
      Object.freeze({
        ...reported,
        ...(isHidden && { message: SECRET_WORDS }),
        judge: reported.judge ?? this.#validator,
        phase: kind,
        ...(provenance === undefined ? {} : { provenance }),
      }),
    );
  }
}
