import { OWN_ANSWERS } from '../../agent/src/protocol/index.ts';
import { BUCKETS, ROUTE } from '../../agent/src/traffic/definitions.ts';
import { code, table } from '../../cli/src/docs/table.ts';
import { productSources } from './declarations.ts';
import { page, plain, unaligned } from './page.ts';

export interface Metric {
  readonly name: string;
  readonly labels: readonly string[];
  readonly help: string;
}

const DEFINITION =
  /name: '(?<name>haptic_\w+)',\s*help: (?<help>'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"),(?:\s*labels: (?<labels>\[[^\]]*\]|ROUTE))?/g;

/** The metrics that the source files with such a path define, by the form in which all of them do. */
export function definedIn(path: RegExp): readonly Metric[] {
  return productSources()
    .filter((source) => path.test(source.path))
    .flatMap(({ text }) => [...text.matchAll(DEFINITION)])
    .map(({ groups }) => ({
      name: groups!['name']!,
      help: groups!['help']!.slice(1, -1),
      labels: [...(groups!['labels'] ?? '').matchAll(/'(\w+)'|ROUTE/g)].flatMap(
        ([, label]) => label ?? ROUTE,
      ),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

const INTRODUCTION = `Controllers serve \`/metrics\` on port 9090, agents on port 5557. \`haptic up\` takes a free port, which \`--log-level info\` prints.
[Prometheus and Grafana](../guides/prometheus.md) shows the setup, and [Alerts](../operate/alerts.md) what to watch.

Only the [metrics by route](#traffic), the expiry of certificates and broken promises have objects, hosts or paths as labels, so the number of all other series does not grow with the routes. The series of a deleted pod are removed.
The other histograms have the same buckets, from a millisecond to a minute.`;

const HISTOGRAMS = {
  'the request': BUCKETS.total,
  'the first byte': BUCKETS.firstByte,
  connecting: BUCKETS.connect,
};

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
    tableOf(/^agent\/(?!src\/traffic\/)/),
    '## Traffic',
    'The agents export these. [Prometheus and Grafana](../guides/prometheus.md#metrics-by-route) explains the labels.',
    tableOf(/^agent\/src\/traffic\//),
    `The buckets end at these seconds: ${Object.entries(HISTOGRAMS)
      .map(([name, { bounds, scale }]) => `${bounds.map((bound) => bound / scale).join(', ')} for ${name}`)
      .join('; ')}.`,
    'A `reason` is the name of the [feature](feature-reference.md) that answered, such as `basicAuth` or `limits`, or one of these:',
    unaligned(
      table(
        ['reason', 'meaning'],
        Object.entries(OWN_ANSWERS).map(([reason, text]) => [code(reason), text]),
      ),
    ),
  ]);
}
