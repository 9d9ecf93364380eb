import { Cancelled, Retry, type Clock } from '@haptic/core/contract';
import { z } from 'zod';
import type { KubeApi } from '../api.ts';
import { statusError } from '../api-error.ts';

const WatchEvent = z.object({
  type: z.enum(['ADDED', 'MODIFIED', 'DELETED', 'BOOKMARK', 'ERROR']),
  object: z.looseObject({}),
});
export type WatchEvent = z.output<typeof WatchEvent>;

export interface WatchRequest {
  readonly path: string;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly resourceVersion: string;
  /** The watch's `timeoutSeconds`, after which the server ends it. */
  readonly seconds: number;
  /** A connection that is silent for this long may be dead, so the watch begins again. Milliseconds. */
  readonly inactivity: number;
  /** Timeout for the response headers. Milliseconds. */
  readonly timeout: number;
  /** Called when the server accepted the watch. */
  readonly opened: () => void;
}

/**
 * Yields the events of one connection in the batches in which they arrive. Returns when the server ends the watch or the connection is
 * silent for too long. Silence is no error: a server without bookmarks sends nothing while no object changes.
 * @throws ApiError for a refusal, also one inside the stream
 * @throws Retry when the connection breaks
 * @throws SyntaxError for data that is no event
 * @throws Cancelled when the signal aborts
 */
export async function* watchOnce(
  api: KubeApi,
  request: WatchRequest,
  clock: Clock,
  signal: AbortSignal,
): AsyncGenerator<readonly WatchEvent[]> {
  const { path, labelSelector, fieldSelector, resourceVersion, timeout } = request;
  const query = {
    labelSelector,
    fieldSelector,
    resourceVersion,
    watch: 'true',
    allowWatchBookmarks: 'true',
    timeoutSeconds: String(request.seconds),
  };
  const body = await api.stream({ path, query, timeout, signal });
  request.opened();
  const silence = new SilenceTimer(request.inactivity, clock, () => body.destroy());
  try {
    for await (const values of jsonLines(silence.observe(body))) {
      yield values.map((value) => parseEvent(value, path));
    }
  } catch (error) {
    if (!silence.isOver) throw failureOf(error, path, signal);
  } finally {
    silence.stop();
    body.destroy();
  }
}

function parseEvent(value: unknown, path: string): WatchEvent {
  const parsed = WatchEvent.safeParse(value);
  if (!parsed.success) throw new SyntaxError(`watch of ${path}: ${z.prettifyError(parsed.error)}`);
  if (parsed.data.type === 'ERROR') throw statusError(parsed.data.object, 500, `watch of ${path}`);
  return parsed.data;
}

function failureOf(error: unknown, path: string, signal: AbortSignal): unknown {
  if (signal.aborted) return new Cancelled(`watch of ${path} was cancelled`, { cause: error });
  if (!(error instanceof Error)) return new Retry(`watch of ${path}: ${String(error)}`);
  if (error.name === 'ApiError' || error instanceof SyntaxError || error instanceof Retry) return error;
  return new Retry(`watch of ${path}: ${error.message}`, { cause: error });
}

/** Closes a silent connection, such as one that a firewall dropped or whose server hangs. */
class SilenceTimer {
  readonly #limit: number;
  readonly #clock: Clock;
  readonly #stop = new AbortController();
  #lastData: number;
  isOver = false;

  constructor(limit: number, clock: Clock, end: () => void) {
    this.#limit = limit;
    this.#clock = clock;
    this.#lastData = clock.now();
    this.#run(end).catch(() => undefined);
  }

  async *observe(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      this.#lastData = this.#clock.now();
      yield chunk;
    }
  }

  stop(): void {
    this.#stop.abort();
  }

  async #run(end: () => void): Promise<void> {
    for (;;) {
      const left = this.#lastData + this.#limit - this.#clock.now();
      if (left <= 0) break;
      await this.#clock.sleep(left, this.#stop.signal);
    }
    this.isOver = true;
    end();
  }
}

/** Maximum length of a watch event, above that of any object that an API server stores. */
const LONGEST_LINE = 16 * 1024 * 1024;

const NEWLINE = 0x0a;

/**
 * Parses a stream with one JSON value a line, and yields the values that each chunk completes. A last line without a line end is dropped:
 * the connection broke in the middle of it.
 * @throws SyntaxError for a line that is not JSON
 */
export async function* jsonLines(chunks: AsyncIterable<Buffer>): AsyncGenerator<readonly unknown[]> {
  let pending: Buffer[] = [];
  let length = 0;
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf(NEWLINE);
    length += chunk.length;
    if (end === -1) {
      pending.push(chunk);
      if (length > LONGEST_LINE) throw new SyntaxError(`a line of more than ${LONGEST_LINE} bytes`);
      continue;
    }
    const text = Buffer.concat([...pending, chunk.subarray(0, end)]).toString('utf8');
    pending = [chunk.subarray(end + 1)];
    length = chunk.length - end - 1;
    yield text
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as unknown);
  }
}
