import { beforeAll, describe, expect, test } from 'vitest';
import { render } from './helm.ts';
import type { Manifest, Rendered } from './manifests.ts';

const POD = { 'app.kubernetes.io/name': 'haptic', 'app.kubernetes.io/instance': 'haptic' };

let rendered: Rendered;
beforeAll(async () => {
  rendered = await render({ values: { networkPolicies: { enabled: true, apiServers: ['10.0.0.1/32'] } } });
});

interface Rule {
  readonly from?: readonly object[];
  readonly ports: readonly { readonly port: number }[];
}

const rules = (component: string): readonly Rule[] =>
  rendered.one('NetworkPolicy', `haptic-${component}`).spec.ingress as readonly Rule[];
const from = (component: string, port: number): readonly object[] | undefined =>
  rules(component).find(({ ports }) => ports.some((one) => one.port === port))?.from;

describe.each([
  ['controller', 'Deployment'],
  ['haproxy', 'Deployment'],
])('the policy of %s', (component, kind) => {
  const workload = (): Manifest => rendered.one(kind, `haptic-${component}`);

  test('selects its pods', () => {
    const { podSelector } = rendered.one('NetworkPolicy', `haptic-${component}`).spec;
    const { labels } = workload().spec.template.metadata;
    expect(podSelector.matchLabels).toEqual({ ...POD, 'app.kubernetes.io/component': component });
    expect(labels).toMatchObject(podSelector.matchLabels);
  });

  test('has a rule for each port of their containers, and no other', () => {
    const { containers, initContainers = [] } = workload().spec.template.spec as Record<
      string,
      readonly { readonly ports?: readonly { readonly containerPort: number }[] }[]
    >;
    const ports = [...containers!, ...initContainers]
      .flatMap((container) => container.ports ?? [])
      // Only the kubelet asks this port, and no policy applies to it.
      .filter(({ containerPort }) => containerPort !== 5558);
    const allowed = rules(component).flatMap((rule) => rule.ports.map(({ port }) => port));
    expect(new Set(allowed)).toEqual(new Set(ports.map(({ containerPort }) => containerPort)));
  });
});

test('only controllers reach the agents', () => {
  const matchLabels = { ...POD, 'app.kubernetes.io/component': 'controller' };
  expect(from('haproxy', 5555)).toEqual([{ podSelector: { matchLabels } }]);
});

test('everyone reaches the ports for traffic', () => {
  expect(from('haproxy', 8080)).toBeUndefined();
  expect(from('haproxy', 8443)).toBeUndefined();
});

test('pods of the namespace read the health of controllers', () => {
  expect(from('controller', 8080)).toEqual([{ podSelector: {} }]);
});

test('the webhook answers only API servers and their proxies, where their addresses are known', async () => {
  const proxies = ['app', 'k8s-app'].map((label) => ({
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } },
    podSelector: { matchLabels: { [label]: 'konnectivity-agent' } },
  }));
  expect(from('controller', 9443)).toEqual([{ ipBlock: { cidr: '10.0.0.1/32' } }, ...proxies]);
  rendered = await render({ values: { networkPolicies: { enabled: true } } });
  expect(from('controller', 9443)).toBeUndefined();
});

test('without the value there are no policies', async () => {
  expect((await render()).ofKind('NetworkPolicy')).toEqual([]);
});
