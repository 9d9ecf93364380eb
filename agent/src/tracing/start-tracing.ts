import type { Log, Meter } from '@haptic/core/contract';
import { SPANS } from '../traffic/definitions.ts';
import type { TrafficRecord } from '../traffic/record.ts';
import { detached, type RouteCounts } from '../traffic/route-counts.ts';
import { Collector } from './collector.ts';
import { exportOptions, type ExportOptions } from './environment.ts';
import { SpanQueue } from './span-queue.ts';
import { spanOf } from './span.ts';

const LOG_EVERY_MS = 60_000;

export interface Tracing {
  add(record: TrafficRecord, row: Pick<RouteCounts, 'labels'>): void;
  close(): Promise<void>;
}

/** Starts the export of spans. Undefined if the environment names no collector or has a mistake; the log then says so. */
export function startTracing(
  { log, meter }: { readonly log: Log; readonly meter: Meter },
  env: NodeJS.ProcessEnv,
): Tracing | undefined {
  const options = optionsOf(env, log);
  if (options === undefined) return undefined;
  const { origin } = options.url;
  let loggedAt = -Infinity;
  const queue = new SpanQueue({
    ...options,
    collector: new Collector(options),
    ended: (result, count) => meter.count(SPANS, { result }, count),
    failed(error) {
      if (performance.now() < loggedAt + LOG_EVERY_MS) return;
      loggedAt = performance.now();
      log.warn({ collector: origin, problem: String(error) }, 'cannot export spans');
    },
  });
  for (const result of ['exported', 'dropped', 'failed']) meter.count(SPANS, { result }, 0);
  return {
    add(record, row) {
      if (!queue.admits()) return;
      const { span, reason } = record;
      const kept = {
        ...record,
        source: '',
        route: '',
        span: detached(span),
        reason: reason && detached(reason),
      };
      // The labels of a new route may arrive after its first request.
      queue.add(() => spanOf(kept, row.labels));
    },
    close: () => queue.close(),
  };
}

function optionsOf(env: NodeJS.ProcessEnv, log: Log): ExportOptions | undefined {
  try {
    const options = exportOptions(env);
    if (options !== undefined) return options;
    log.warn({}, 'no spans are exported: OTEL_EXPORTER_OTLP_ENDPOINT is not set, or the export is off');
  } catch (error) {
    log.error({ problem: (error as Error).message }, 'no spans are exported');
  }
  return undefined;
}
