import pLimit from 'p-limit';
import {
  Cancelled,
  type Candidate,
  type FileEntry,
  type FindingCollector,
  type MetricDefinition,
  type ReportedFinding,
  type PluginContext,
} from '@haptic/core/contract';
import { Client } from './client.ts';
import { Requests } from './request.ts';
import type { Response, Diagnostic } from './response.ts';
import { Unanswered } from './unanswered.ts';
import type { Validator } from './validators.ts';
import { matches, parseGlob } from './glob.ts';

/** Maximum number of concurrent requests to all validators together. */
const MOST_IN_FLIGHT = 16;

const REQUESTS: MetricDefinition = {
  name: 'haptic_validator_requests_total',
  help: 'Requests to external validators by result; failed: there was no answer',
  labels: ['validator', 'result'],
};

export type ValidatorOptions = Pick<PluginContext, 'clock' | 'log' | 'meter'>;

/** The result of the request about one file. */
type Asked = { readonly file: FileEntry } & (
  { readonly response: Response } | { readonly failure: Unanswered }
);

/** Asks each validator about each matching file, at every call. */
export class ExternalValidators {
  readonly #options: ValidatorOptions;
  readonly #inFlight = pLimit(MOST_IN_FLIGHT);
  /** The validators that currently have metric series. */
  readonly #measured = new Set<string>();
  /** One client per validator, keyed by its name, socket path, connection limit and timeout. */
  readonly #clients = new Map<string, Client>();

  constructor(options: ValidatorOptions) {
    this.#options = options;
  }

  /** @throws Cancelled when the signal aborts */
  async validate(
    validators: readonly Validator[],
    candidate: Pick<Candidate, 'rendered' | 'fleet'>,
    findings: FindingCollector,
    signal: AbortSignal,
  ): Promise<void> {
    const runs = validators.map((validator) => this.#validateBy(validator, candidate, findings, signal));
    const outcomes = await Promise.allSettled(runs);
    this.#forgetUnused();
    if (signal.aborted)
      throw new Cancelled('the request to the validators was cancelled', { cause: signal.reason });
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  }

  /** Removes the series of validators that the configuration no longer declares. */
  measureOnly(names: readonly string[]): void {
    for (const validator of this.#measured) {
      if (names.includes(validator)) continue;
      this.#options.meter.remove(REQUESTS, { validator });
      this.#measured.delete(validator);
    }
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }

  async #validateBy(
    validator: Validator,
    { rendered: { files }, fleet }: Pick<Candidate, 'rendered' | 'fleet'>,
    findings: FindingCollector,
    signal: AbortSignal,
  ): Promise<void> {
    const { judged, data } = select(validator, files.entries);
    if (judged.length === 0) return;
    const requests = new Requests(files, data, fleet.paths.base);
    const client = this.#clientOf(validator);
    const unaskedBefore = client.unasked;
    const asked = await allOf(
      judged.map((file) => this.#inFlight(() => this.#ask(validator, client, { requests, file, signal }))),
    );
    const paths = new Set(files.entries.map(({ path }) => path));
    for (const outcome of asked) {
      if ('failure' in outcome) continue;
      const reported = findingsOf(validator.name, outcome.response, (path) => paths.has(path));
      for (const finding of reported) findings.add(finding);
    }
    for (const message of failuresOf(asked)) findings.unanswered(validator.name, message);
    // Responses carry no request id, so after an unsolicited one none can be trusted to match its request.
    if (client.unasked > unaskedBefore) {
      findings.unanswered(validator.name, 'sent more answers than it was asked for, so none of them counts');
    }
  }

  async #ask(
    { name }: Validator,
    client: Client,
    {
      requests,
      file,
      signal,
    }: { readonly requests: Requests; readonly file: FileEntry; readonly signal: AbortSignal },
  ): Promise<Asked> {
    signal.throwIfAborted();
    try {
      const response = await client.ask(requests.about(file), signal);
      this.#count(name, response.result);
      return { file, response };
    } catch (error) {
      if (!(error instanceof Unanswered)) throw error;
      this.#count(name, 'failed');
      return { file, failure: error };
    }
  }

  #count(validator: string, result: string): void {
    this.#measured.add(validator);
    this.#options.meter.count(REQUESTS, { validator, result });
  }

  #clientOf(validator: Validator): Client {
    const { name, socketPath, maxConnections, timeoutMs } = validator;
    const key = JSON.stringify([name, socketPath, maxConnections, timeoutMs]);
    const known = this.#clients.get(key);
    if (known !== undefined) return known;
    const client = new Client(validator, this.#options.clock, () => {
      this.#options.log.warn({ validator: name }, 'a validator sent an answer that it was not asked for');
    });
    this.#clients.set(key, client);
    return client;
  }

  /** Removes the clients that have no connection and no pending request, so that those of changed or deleted validators do not pile up. */
  #forgetUnused(): void {
    for (const [key, client] of this.#clients) if (client.isUnused) this.#clients.delete(key);
  }
}

/** Waits for all promises, then throws the first error. */
async function allOf<T>(work: readonly Promise<T>[]): Promise<T[]> {
  const outcomes = await Promise.allSettled(work);
  return outcomes.map((outcome) => {
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  });
}

/** Each failure once, with all its files: an unreachable validator fails for all of them. */
function failuresOf(asked: readonly Asked[]): readonly string[] {
  const files = new Map<string, string[]>();
  for (const outcome of asked) {
    if (!('failure' in outcome)) continue;
    const { message } = outcome.failure;
    files.set(message, [...(files.get(message) ?? []), outcome.file.path]);
  }
  return Array.from(files, ([message, [first, ...others]]) => {
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    return `${message} (asked about ${first}${more})`;
  });
}

interface Selection {
  /** The files to validate, with one request each. */
  readonly judged: readonly FileEntry[];
  /** Supporting files that are sent along with every request. */
  readonly data: readonly FileEntry[];
}

/** Selects the files for a validator. One that matches both `files` and `dataFiles` is only sent as supporting data, not validated. */
function select(
  { files, dataFiles }: Pick<Validator, 'files' | 'dataFiles'>,
  entries: readonly FileEntry[],
): Selection {
  const isData = anyOf(dataFiles);
  const isValidated = anyOf(files);
  return {
    judged: entries.filter(({ path }) => isValidated(path) && !isData(path)),
    data: entries.filter(({ path }) => isData(path)),
  };
}

function anyOf(globs: readonly string[]): (path: string) => boolean {
  const parsed = globs.map(parseGlob);
  return (path) => parsed.some((glob) => matches(glob, path));
}

/** Limit of findings per response and severity, so that a broken validator cannot flood logs and statuses. */
const MOST_FINDINGS = 100;
const LONGEST_MESSAGE = 4_000;

/**
 * Converts the messages of an answer to findings in the validator's name.
 *
 * @param isFile Whether the file set has this path. Other paths become part of the message.
 */
export function findingsOf(
  validator: string,
  { errors, warnings }: Response,
  isFile: (path: string) => boolean,
): readonly ReportedFinding[] {
  const toFindings = (
    severity: 'error' | 'warning',
    diagnostics: readonly Diagnostic[],
  ): ReportedFinding[] => {
    const findings = diagnostics
      .slice(0, MOST_FINDINGS)
      .map((diagnostic) => ({ judge: validator, severity, ...placed(diagnostic, isFile) }));
    const more = diagnostics.length - findings.length;
    return more === 0
      ? findings
      : [...findings, { judge: validator, severity, message: `and ${more} more of its ${severity}s` }];
  };
  return [...toFindings('error', errors), ...toFindings('warning', warnings)];
}

function placed(
  { path, line, column, message }: Diagnostic,
  isFile: (path: string) => boolean,
): Omit<ReportedFinding, 'severity'> {
  const words = message.trim() === '' ? 'gave no message' : message.slice(0, LONGEST_MESSAGE);
  if (path === '') return { message: words };
  if (!isFile(path)) return { message: `${path.slice(0, LONGEST_MESSAGE)}: ${words}` };
  // Line 0 means unknown, so drop the column too.
  if (line === 0) return { message: words, path };
  return { message: words, path, line, ...(column > 0 && { column }) };
}
