import { code, table } from '../../cli/src/docs/table.ts';
import { productSources } from './declarations.ts';
import { page, plain, unaligned } from './page.ts';

export interface Metric {
  readonly name: string;
  readonly labels: readonly string[];
  readonly help: string;
}

const DEFINITION =
  /name: '(?<name>haptic_\w+)',\s*help: (?<help>'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"),(?:\s*labels: \[(?<labels>[^\]]*)\])?/g;

/** The metrics that the source files with such a path define, by the form in which all of them do. */
export function definedIn(path: RegExp): readonly Metric[] {
  return productSources()
    .filter((source) => path.test(source.path))
    .flatMap(({ text }) => [...text.matchAll(DEFINITION)])
    .map(({ groups }) => ({
      name: groups!['name']!,
      help: groups!['help']!.slice(1, -1),
      labels: [...(groups!['labels'] ?? '').matchAll(/'(\w+)'/g)].map(([, label]) => label!),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

const INTRODUCTION = `Controllers serve \`/metrics\` on port 9090, agents on port 5557. \`haptic up\` takes a free port, which \`--log-level info\` prints.
[Prometheus and Grafana](../guides/prometheus.md) shows the setup and HAProxy's own metrics of traffic, and [Alerts](../operate/alerts.md) what to watch.

Labels never contain objects, hosts or paths, so the number of series does not grow with the routes. The series of a deleted pod are removed.
All histograms have the same buckets, from a millisecond to a minute.`;

function tableOf(path: RegExp): string {
  const rows = definedIn(path).map(({ name, labels, help }) => [
    code(name),
    labels.map(code).join(', '),
    plain(help),
  ]);
  return unaligned(table(['metric', 'labels', 'meaning'], rows));
}

export function metricsPage(): string {
  return page('Metrics', 'the definitions of the metrics', [
    INTRODUCTION,
    '## The controller',
    'Only the leader has `haptic_fleet_converged`, `haptic_profiles` and `haptic_resources`. The label `reason` has the [reasons of the config](events.md#the-config), and `validator` is `haproxy`, the name of another validator, or empty if none refused.',
    tableOf(/^plugins\/metrics\//),
    '## Plugins',
    'Each appears with its first value. Agents export the two metrics `haptic_plugin_*` too.',
    tableOf(/^(?!plugins\/metrics\/|agent\/)/),
    '## The agent',
    tableOf(/^agent\//),
  ]);
}
