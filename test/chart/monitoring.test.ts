import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test, type TestContext } from 'vitest';
import { dashboardFiles } from '../../tools/chart/dashboards.ts';
import { promtool } from '../../tools/prometheus/promtool.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { definedIn } from '../../tools/docs/metrics.ts';
import { cases } from './alert-cases.ts';
import { dashboardsOf, panelQueries, type Rule } from './dashboards.ts';
import { haproxySeries } from './haproxy-series.ts';
import { render } from './helm.ts';
import type { Manifest, Rendered } from './manifests.ts';

const monitoring = {
  monitor: 'PodMonitor',
  alerts: true,
  dashboard: true,
  labels: { release: 'prometheus' },
};

let rendered: Rendered;
let groups: readonly { readonly rules: readonly Rule[] }[];
beforeAll(async () => {
  rendered = await render({ values: { monitoring } });
  groups = rendered.one('PrometheusRule').spec.groups as typeof groups;
});

const rules = (): readonly Rule[] => groups.flatMap((group) => group.rules);

const panelExpressions = (): readonly string[] => panelQueries(rendered).map(({ expr }) => expr);

describe('every series exists', () => {
  /** Labels that Prometheus or the monitors add to all series. */
  const added = ['job', 'instance', 'namespace', 'pod', 'le'];
  const metrics = new Map<string, readonly string[]>(
    definedIn(/^/).map(({ name, labels }) => [name, labels]),
  );
  beforeAll(async () => {
    const { spec } = rendered.one('PodMonitor', 'haptic-haproxy');
    const [{ params }] = spec.podMetricsEndpoints as readonly [{ readonly params: { scope: string[] } }];
    for (const [name, labels] of await haproxySeries(params.scope)) metrics.set(name, labels);
  });

  /** The metrics of an expression that no plugin defines, and the labels that these metrics do not have. */
  function unknownIn(expression: string): readonly string[] {
    const names = [...new Set(expression.match(/\b(?:haptic|haproxy)_\w+/g))].map((name) =>
      name.replace(/_(?:bucket|count)$/, ''),
    );
    const known = new Set([...added, ...names.flatMap((name) => metrics.get(name) ?? [])]);
    const selected = [...expression.matchAll(/(\w+)\s*(?:=~|!~|!=|=)\s*"/g)].map(([, label]) => label!);
    const grouped = [...expression.matchAll(/\b(?:by|on|without|ignoring)\s*\(([^)]*)\)/g)].flatMap(
      ([, labels]) => labels!.split(/\s*,\s*/),
    );
    return [
      ...names.filter((name) => !metrics.has(name)),
      ...[...selected, ...grouped].filter((label) => !known.has(label)),
    ];
  }

  test('the check finds unknown metrics and labels', () => {
    expect(unknownIn('sum by (shard) (haptic_gone{job="a", zone="b"})')).toEqual([
      'haptic_gone',
      'zone',
      'shard',
    ]);
  });

  test('of the alerts', () => {
    expect(rules().map(({ expr }) => unknownIn(expr))).toEqual(rules().map(() => []));
  });

  test('of the dashboard', () => {
    const expressions = panelExpressions();
    expect(expressions.length).toBeGreaterThan(10);
    expect(expressions.flatMap(unknownIn)).toEqual([]);
    for (const { definition = '' } of dashboardsOf(rendered).flatMap(({ templating }) => templating.list))
      expect(unknownIn(definition)).toEqual([]);
  });
});

describe('promtool', () => {
  async function run(
    { skip }: TestContext,
    command: readonly string[],
    files: Readonly<Record<string, unknown>>,
  ): Promise<void> {
    const program = await promtool().catch((error: unknown) => {
      if (process.env['CI'] === 'true') throw error;
      return skip(`no promtool: ${String(error)}`);
    });
    const cwd = await tempDir();
    for (const [name, content] of Object.entries(files))
      await writeFile(join(cwd, name), JSON.stringify(content));
    const { exitCode, all } = await execa(program, command, { cwd, all: true, reject: false });
    expect({ exitCode, all }).toEqual({ exitCode: 0, all: expect.any(String) as string });
  }

  test('reads the alerts and the expressions of the dashboard', async (context) => {
    const panels = panelExpressions().map((expr, index) => ({ record: `panel:${index}`, expr }));
    await run(context, ['check', 'rules', 'rules.json'], {
      'rules.json': { groups: [...groups, { name: 'dashboard', rules: panels }] },
    });
  });

  test('each alert fires on its fault, and is silent without it', async (context) => {
    expect(cases.map(({ alert }) => alert)).toEqual(rules().map(({ alert }) => alert));
    const series = (values: Readonly<Record<string, string>>) =>
      Object.entries(values).map(([name, value]) => ({ series: name, values: `${value}x120` }));
    const tests = cases.flatMap(({ alert, fault, healthy, words = {}, labels = {} }) => {
      const rule = rules().find((one) => one.alert === alert)!;
      const exp_annotations = Object.fromEntries(
        Object.entries(rule.annotations).map(([name, text]) => [
          name,
          text.replaceAll(
            /\{\{ \$(?:labels\.)?(\w+)(?: \| printf "%\.1f")? \}\}/g,
            (_all, word: string) => words[word]!,
          ),
        ]),
      );
      const expected = { exp_labels: { ...rule.labels, ...labels }, exp_annotations };
      return [
        { input: fault, exp_alerts: [expected] },
        { input: healthy, exp_alerts: [] },
      ].map(({ input, exp_alerts }) => ({
        interval: '1m',
        input_series: series(input),
        alert_rule_test: [{ eval_time: '100m', alertname: alert, exp_alerts }],
      }));
    });
    await run(context, ['test', 'rules', 'tests.json'], {
      'rules.json': { groups },
      'tests.json': { rule_files: ['rules.json'], evaluation_interval: '1m', tests },
    });
  });
});

test('the dashboards of traffic are what `npm run docs` writes', () => {
  expect(new Set(dashboardsOf(rendered).filter(({ uid }) => uid !== 'haptic'))).toEqual(
    new Set(dashboardFiles().values()),
  );
});

test.each([
  [{ errorPercent: 0.5, latencySeconds: 10, certificateDays: 3 }, ['0.5', '0.5', '10', '3']],
  [null, ['5', '5', '2.5', '14']],
])('the thresholds %j reach the alerts', async (thresholds, expected) => {
  const objects = await render({ values: { monitoring: { alerts: true, thresholds } } });
  const [, { rules: own }] = objects.one('PrometheusRule').spec.groups as [unknown, { rules: Rule[] }];
  expect(own.map(({ expr }) => /[<>] ([\d.]+)(?:$| and)/.exec(expr)?.[1])).toEqual(expected);
});

test('docs/operate/alerts.md says for each alert what to do', () => {
  const page = readFileSync(join(import.meta.dirname, '../../docs/operate/alerts.md'), 'utf8');
  const documented = [...page.matchAll(/^\| `(Haptic\w+)`/gm)].map(([, alert]) => alert!);
  expect(documented).toEqual(rules().map(({ alert }) => alert));
});

test('Grafana and Prometheus find the objects by their labels', () => {
  expect(rendered.one('ConfigMap', 'haptic-dashboard').metadata.labels).toMatchObject({
    grafana_dashboard: '1',
  });
  expect(rendered.one('PrometheusRule').metadata.labels).toMatchObject({ release: 'prometheus' });
  for (const monitor of rendered.ofKind('PodMonitor'))
    expect(monitor.metadata.labels).toMatchObject({ release: 'prometheus' });
});

interface Endpoint {
  readonly port: string;
}

describe.each(['PodMonitor', 'ServiceMonitor'])('a %s', (monitor) => {
  test.each([
    ['controller', { metrics: 9090 }],
    ['haproxy', { 'haproxy-metrics': 8405, health: 5557 }],
  ])('scrapes the metrics of %s', async (component, expected) => {
    const objects = await render({ values: { monitoring: { monitor } } });
    const { spec } = objects.one(monitor, `haptic-${component}`);
    const endpoints = (spec.podMetricsEndpoints ?? spec.endpoints) as readonly Endpoint[];
    const relabelings = [{ targetLabel: 'job', replacement: `ingress/haptic-${component}` }];
    for (const endpoint of endpoints) expect(endpoint).toMatchObject({ honorLabels: true, relabelings });
    expect(endpoints.map(({ port }) => port)).toEqual(Object.keys(expected));

    const pod = objects.one('Deployment', `haptic-${component}`).spec.template;
    for (const [name, containerPort] of Object.entries(expected))
      expect(portsOf(pod)).toContainEqual({ name, containerPort });
    const service = objects.ofKind('Service').find(({ metadata }) => matches(spec.selector, metadata.labels));
    if (monitor === 'PodMonitor') expect(matches(spec.selector, pod.metadata.labels)).toBe(true);
    else {
      expect(pod.metadata.labels).toMatchObject(service!.spec.selector);
      const ports = Object.entries(expected).map(([name, port]) => ({ name, port, targetPort: port }));
      expect(new Set(service!.spec.ports)).toEqual(new Set(ports));
    }
  });
});

type Labels = Readonly<Record<string, string>>;

function matches({ matchLabels }: { readonly matchLabels: Labels }, labels: Labels = {}): boolean {
  return Object.entries(matchLabels).every(([name, value]) => labels[name] === value);
}

function portsOf({ spec }: { readonly spec: Manifest }): readonly object[] {
  const { containers, initContainers = [] } = spec as unknown as Record<
    string,
    readonly { ports?: object[] }[]
  >;
  return [...containers!, ...initContainers].flatMap(({ ports = [] }) => ports);
}

test('without values there are no objects for Prometheus or Grafana', async () => {
  const objects = await render();
  const kinds = new Set(objects.all.map(({ kind }) => kind));
  for (const kind of ['PodMonitor', 'ServiceMonitor', 'PrometheusRule']) expect(kinds).not.toContain(kind);
  expect(objects.ofKind('ConfigMap').map(({ metadata }) => metadata.name)).not.toContain('haptic-dashboard');
});
