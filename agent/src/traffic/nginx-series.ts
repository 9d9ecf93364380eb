import { hostname } from 'node:os';
import { heading, histogramWriter, labelText, type MetricType } from './exposition.ts';
import { NGINX_HISTOGRAMS } from './nginx-counts.ts';
import { sum, type RouteCounts } from './route-counts.ts';

const PREFIX = 'nginx_ingress_controller_';

/** What the dashboards of ingress-nginx show about the proxy itself. */
export interface ProxyFacts {
  readonly className: string;
  readonly planId: string | undefined;
  readonly reloads: number;
  /** Whether the last apply was taken, and when one last was. */
  readonly isApplied: boolean;
  readonly appliedAtMs: number;
  readonly connections: number | undefined;
}

/** The series of ingress-nginx for the routes of Ingresses, in small pieces. */
export function* nginxSeries(
  rows: readonly RouteCounts[],
  facts: ProxyFacts,
  isOpenMetrics: boolean,
): Iterable<string> {
  const pod = labelText({
    controller_class: facts.className,
    controller_namespace: process.env['HAPTIC_POD_NAMESPACE'] ?? 'default',
    controller_pod: process.env['HAPTIC_POD_NAME'] ?? hostname(),
  });
  const head = (name: string, type: MetricType): string =>
    heading({ name: PREFIX + name, help: 'As in ingress-nginx.' }, type, isOpenMetrics);
  const single = (name: string, type: MetricType, value: number, more = ''): string =>
    `${head(name, type)}${PREFIX}${name}{${pod}${more}} ${value}\n`;
  yield single('config_hash', 'gauge', Number.parseInt(facts.planId?.slice(-12) ?? '', 16) || 0);
  yield single('config_last_reload_successful', 'gauge', Number(facts.isApplied));
  yield single(
    'config_last_reload_successful_timestamp_seconds',
    'gauge',
    Math.floor(facts.appliedAtMs / 1000),
  );
  yield single('success', 'counter', facts.reloads);
  if (facts.connections !== undefined)
    yield single('nginx_process_connections', 'gauge', facts.connections, ',state="active"');

  const routes = rows.flatMap(({ labels, nginx }) => {
    if (labels?.kind !== 'Ingress' || nginx === undefined) return [];
    const { namespace, name: ingress, canary, host, path } = labels;
    const own = `${pod},${labelText({ namespace, ingress, service: labels.mainService || labels.service, canary })}`;
    // ingress-nginx names its default server `_`.
    return { own, all: `${own},${labelText({ host: host === '*' ? '_' : host, path })}`, nginx };
  });
  const pairs = routes.flatMap(({ own, all, nginx }) =>
    Array.from(nginx.pairs.values(), (pair) => ({
      own,
      labels: `${all},method="${pair.method}",status="${pair.status}"`,
      pair,
    })),
  );
  yield head('requests', 'counter');
  for (const { labels, pair } of pairs) yield `${PREFIX}requests{${labels}} ${pair.count}\n`;
  for (const [at, { name, buckets }] of NGINX_HISTOGRAMS.entries()) {
    const write = histogramWriter(PREFIX + name, buckets, false);
    yield head(name, 'histogram');
    for (const { labels, pair } of pairs) yield write(labels, pair.histograms[at]!);
  }
  // The time to connect, which Flagger reads. ingress-nginx had it until 1.11.
  const latency = 'ingress_upstream_latency_seconds';
  yield head(latency, 'summary');
  for (const [own, group] of Map.groupBy(pairs, (one) => one.own)) {
    const connects = group.map(({ pair }) => pair.histograms[0]!);
    yield `${PREFIX}${latency}_sum{${own}} ${sum(connects.map((one) => one.sum)) / 1000}\n`;
    yield `${PREFIX}${latency}_count{${own}} ${sum(connects.flatMap((one) => one.counts))}\n`;
  }
}
