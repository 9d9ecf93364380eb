import { readFileSync } from 'node:fs';
import type { KubeObject } from '@haptic/core/contract';
import { accessRules as discoveryRules } from '@haptic/pod-discovery';
import { addressRules, namespaceRules, watchedRules } from '@haptic/publish';
import { accessRules as stateRules } from '@haptic/state-kube';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { CONTROLLER, MountedSecret, tlsContents } from '../../agent/tls-secret.ts';
import { CertificateAuthority } from '../../cluster/certificates.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { root } from '../../e2e/haptic-process.ts';
import { until } from '../../haproxy/until.ts';
import { ingress, ingressClass, service } from '../../support/objects.ts';
import { LIBRARIES } from '../../support/config-objects.ts';
import { Installation } from '../../support/installation.ts';
import { storedDocuments } from '../state/stored.ts';
import { inShortRun } from '../../support/soak.ts';
import { controllerRules, shippedRules } from './controller-rules.ts';
import { missedTogether, singleRights, without, type SingleRight } from './single-rights.ts';

interface Watched {
  readonly apiVersion?: string;
  readonly apiVersions?: readonly string[];
  readonly resources: string;
}

describe('the rules that the chart ships', () => {
  test.each(Object.keys(shippedRules.libraries))('hold what the library %s watches, no more', (library) => {
    const text = readFileSync(new URL(`../../../chart/libraries/${library}.yaml`, import.meta.url), 'utf8');
    const { watchedResources } = parse(text) as { watchedResources: Record<string, Watched> };
    const watched = Object.values(watchedResources).flatMap(
      ({ apiVersion = '', apiVersions = [apiVersion], resources }) =>
        apiVersions.map((version) => `${version.includes('/') ? version.split('/')[0] : ''}/${resources}`),
    );
    const { cluster, namespace } = shippedRules.libraries[library]!;
    const granted = cluster.flatMap(({ apiGroups, resources, verbs }) => {
      expect(verbs).toEqual(['list', 'watch']);
      return apiGroups.flatMap((group) => resources.map((resource) => `${group}/${resource}`));
    });
    expect(granted.toSorted()).toEqual([...new Set(watched)].toSorted());
    expect(namespace).toEqual([]);
  });

  test('equal those that the plugins declare', () => {
    expect(shippedRules.plugins).toMatchObject({
      'pod-discovery': { cluster: [], namespace: discoveryRules() },
      publish: { cluster: watchedRules, namespace: namespaceRules('$config') },
      'publish-addresses': { cluster: addressRules, namespace: [] },
      'state-kube': { cluster: [], namespace: stateRules('$state') },
    });
  });
});

/** A validator that refuses wildcard hosts, so that objects are quarantined, kept in the state, and get an Event. */
const judge = { use: `${root}/examples/plugins/no-wildcard-hosts.mjs`, options: { allow: ['*.shop.test'] } };

/**
 * The short run tests the most important rights, and those for a single name. All rights take two minutes: most need a controller for three
 * seconds, and refused writes are retried only after 30 seconds.
 */
function someOf<T>(groups: readonly (readonly [name: string, T])[]): readonly (readonly [name: string, T])[] {
  const chosen = ['all watches', 'looks at the lease', 'patch what is published in a status'];
  return inShortRun(groups, ([name]) => chosen.includes(name));
}

const plugins = [judge, { use: '@haptic/publish', options: { addresses: [{ ip: '192.0.2.1' }] } }];
const args = ['--log-level=debug'];

/** Authority of the agents, which a controller with pod discovery must trust. */
const authority = await CertificateAuthority.create('agents');

forEachCluster(
  (cluster, programs) => {
    describe('the rules that the chart ships', () => {
      const rules = controllerRules(LIBRARIES);
      // Only the leader after an upgrade deletes a ConfigMap.
      const tried = singleRights(rules).filter(
        ({ verb, resource }) => verb !== 'delete' || resource !== 'configmaps',
      );
      const groups = someOf([...missedTogether(tried)]);

      async function everything(namespace: string): Promise<Installation> {
        const installation = await Installation.open(cluster(), programs.kubectl, namespace);
        await installation.install({}, 'all');
        const selecting = JSON.stringify({ spec: { podSelector: { matchLabels: { app: 'haproxy' } } } });
        await installation.kubectlRun(['patch', 'htplcfg', 'haptic', '--type=merge', '-p', selecting]);
        const good = ingress('good', { host: `good.${namespace}`, service: 'app' });
        await installation.apply(
          ingressClass,
          service('app'),
          ingress('first', { host: `*.${namespace}`, service: 'app' }),
          good,
        );
        return installation;
      }

      test('are sufficient: no request is refused', async () => {
        await using namespace = await cluster().namespace();
        const installation = await everything(namespace.name);
        const haproxy = await haproxyBinary('3.4');
        const pod = await installation.startPod('haproxy-0', haproxy);
        const controller = await installation.startController([pod], { haproxy, args, plugins });
        await controller.untilLogged('deployed a plan to a pod');
        await kept(installation, 'first');
        await installation.apply(ingress('second', { host: `*.second.${namespace.name}`, service: 'app' }));
        await kept(installation, 'second');
        process.kill(controller.pid, 'SIGTERM');
        expect(await controller.ended).toBe(0);
        expect(controller.stdout()).not.toContain('forbidden');
      });

      test.each(groups)('are needed: %s', async (_, missing) => {
        await using namespace = await cluster().namespace();
        const installation = await everything(namespace.name);
        const haproxy = await haproxyBinary('3.4');
        const kubeconfig = await installation.controllerKubeconfig(without(rules, missing));
        const looksForPods = missing.some(({ resource }) => resource === 'pods');
        const { files: tls } = await MountedSecret.create(await tlsContents(authority, CONTROLLER));
        const controller = await installation.startController(
          looksForPods ? [] : [await installation.startPod('haproxy-0', haproxy)],
          {
            haproxy,
            kubeconfig,
            args,
            plugins,
            ...(looksForPods && { deployAgent: { mode: 'discover', tls } }),
          },
        );
        if (missing.some(({ verb, resource }) => verb === 'patch' && resource === 'secrets')) {
          await kept(installation, 'first');
          await installation.apply(ingress('second', { host: `*.second.${namespace.name}`, service: 'app' }));
        }
        await until(
          () => {
            const said = controller.stdout();
            const silent = missing.filter((right) => !isRefused(right, said));
            if (silent.length > 0) {
              const rights = silent.map(({ verb, resource }) => `${verb} ${resource}`);
              throw new Error(`nobody misses: ${rights.join(', ')}`);
            }
            return true;
          },
          { deadlineMs: 60_000, what: 'what is missing is missed' },
        );
      });
    });
  },
  ['1.37'],
);

/** The message of the API server, which does not name creation by server-side apply. */
function isRefused({ rule, verb, resource }: SingleRight, said: string): boolean {
  if (said.includes(`cannot ${verb} resource \\"${resource}\\"`)) return true;
  const group = rule.apiGroups[0] === '' ? '' : `.${rule.apiGroups[0]}`;
  return verb === 'create' && new RegExp(`${resource}${group} \\\\"[^"]+" is forbidden`).test(said);
}

/** The state that is kept names the object. */
async function kept(installation: Installation, name: string): Promise<void> {
  await until(
    async () => {
      const text = await installation.kubectlRun(['get', 'secret', 'haptic-state', '--output=json']);
      return JSON.stringify(storedDocuments(JSON.parse(text) as KubeObject)).includes(name);
    },
    { deadlineMs: 60_000, what: `${name} is kept` },
  );
}
