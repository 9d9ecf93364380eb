import { getObject } from '@haptic/kube';
import { describe, expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { CertificateAuthority, type KeyPair } from '../../cluster/certificates.ts';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { filesOf, leaks, random } from '../../e2e/leaks.ts';
import { until } from '../../haproxy/until.ts';
import { configObject, libraryObject } from '../../support/config-objects.ts';
import { ingress, ingressClass, service } from '../../support/objects.ts';
import { Installation, type Controller } from '../../support/installation.ts';
import { controllerRules } from '../rbac/controller-rules.ts';
import { secrets as secretsResource, storedDocuments } from '../state/stored.ts';

const SLOW = 240_000;
const patience = { deadlineMs: 90_000 };

/** A certificate, a token in a map, a PEM in a file, a password in a section: and one of each way in which it is refused. */
const TEMPLATE = `
{% for secret in resources.secrets.list() %}
{% set name = secret.metadata.name %}
{% if secret.type === "kubernetes.io/tls" %}
{% cert name, secret %}
{% crt "main", name %}
{% endif %}
{% if secret.data.token %}
{% entry "tokens", name, b64decode(secret.data.token) %}
{% do warn(secret, "Seen", "it has a token") %}
{% endif %}
{% if secret.data.hash %}
{% section "userlist " + name, secret, {secret: true} %}
userlist {{ name }}
    user admin password {{ b64decode(secret.data.hash) | raw }}
{% endsection %}
{% endif %}
{% if secret.data.word %}
{% section "backend " + name, secret %}
backend {{ name }} from base
    description {{ b64decode(secret.data.word) | word }}
{% endsection %}
{% endif %}
{% endfor %}
`;

/** Debug pages of a controller. */
async function pages(controller: Controller): Promise<ReadonlyMap<string, string>> {
  const portOf = (message: string): string =>
    String(controller.log().find(({ msg }) => msg === message)?.['port']);
  const debug = ['config', 'plan', 'files', 'events', 'resources', 'baselines', 'quarantine', 'gate'];
  const paths = [...debug.map((page) => `debug/${page}`), 'debug/resources?watch=secrets', 'readyz', 'build'];
  const urls = [
    ...paths.map((path) => `http://127.0.0.1:${portOf('answers probes')}/${path}`),
    `http://127.0.0.1:${portOf('answers Prometheus')}/metrics`,
  ];
  const texts = await Promise.all(
    urls.map(async (url) => [new URL(url).pathname, await (await fetch(url)).text()] as const),
  );
  return new Map(texts);
}

/** Of this type every Secret is watched, and it may hold more. */
function secret(name: string, { cert, key }: KeyPair, data: object = {}): object {
  const stringData = { 'tls.crt': cert, 'tls.key': key, ...data };
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name }, type: 'kubernetes.io/tls', stringData };
}

withOwnClusters((start) => {
  describe('an installation in a cluster', () => {
    test('passes data of Secrets only to HAProxy', { timeout: SLOW }, async () => {
      const { access } = await start();
      const { name } = await access.namespace();
      const [{ kubectl }, haproxy] = await Promise.all([kubePrograms(currentMinor), haproxyBinary('3.4')]);
      const installation = await Installation.open(access, kubectl, name);
      const { pair } = await CertificateAuthority.create('shop');
      const secrets = {
        key: pair.key,
        token: random(),
        hash: `$5$${random()}$${random()}`,
        broken: `${random()} ${random()}`,
        word: `${random()} ${random()}`,
      };
      await installation.install({}, 'all');
      const libraries = [libraryObject(name, 'base'), libraryObject(name, 'ingress')];
      const config = configObject(name, libraries, {
        settings: { listeners: { i80: { bind: `127.0.0.1:${installation.port}` } } },
        publish: { content: true, interval: '1s' },
        watchedResources: { secrets: { apiVersion: 'v1', resources: 'secrets' } },
        maps: { tokens: { match: 'str', value: 'str', layer: 'leaf', secret: true } },
        templateSnippets: { 'section-secrets': { template: TEMPLATE } },
      });
      await installation.apply(
        secret('tls', pair),
        secret('token', pair, { token: secrets.token }),
        secret('users', pair, { hash: secrets.hash }),
        ingressClass,
        service('app'),
        ingress('app', { host: 'app.test' }),
        config,
      );
      const pod = await installation.startPod('haproxy-0', haproxy);
      const controller = await installation.startController([pod], {
        haproxy,
        kubeconfig: await installation.controllerKubeconfig(controllerRules()),
        args: ['--log-level=debug'],
        plugins: [
          { use: '@haptic/publish', options: { addresses: [{ ip: '192.0.2.44' }] } },
          { use: '@haptic/state-kube', options: {} },
        ],
      });
      await installation.untilAnswers(pod, 'app.test', 503, controller);
      const events = async (): Promise<string> =>
        JSON.stringify(await access.api.json({ path: `/apis/events.k8s.io/v1/namespaces/${name}/events` }));
      // Messages about refused renders are checked, too.
      await installation.apply(
        secret('broken', pair, { hash: secrets.broken }),
        secret('word', pair, { word: secrets.word }),
      );
      await until(async () => {
        const text = await events();
        return ['Quarantined', 'Seen'].every((reason) => text.includes(`"${reason}"`));
      }, patience).catch((error: Error) => {
        throw new Error(`${error.message}\n${controller.stdout()}`, { cause: error });
      });

      const texts = new Map(await pages(controller));
      const group = '/apis/haproxy-haptic.org/v1alpha1';
      const collections = {
        HAProxyCfg: `${group}/namespaces/${name}/haproxycfgs`,
        configs: `${group}/namespaces/${name}/haproxytemplateconfigs`,
        ConfigMaps: `/api/v1/namespaces/${name}/configmaps`,
        Ingresses: `/apis/networking.k8s.io/v1/namespaces/${name}/ingresses`,
        Leases: `/apis/coordination.k8s.io/v1/namespaces/${name}/leases`,
      };
      for (const [what, path] of Object.entries(collections))
        texts.set(what, JSON.stringify(await access.api.json({ path })));
      const state = await getObject(access.api, {
        resource: secretsResource,
        namespace: name,
        name: 'haptic-state',
      });
      texts.set('the state', JSON.stringify(storedDocuments(state)));
      texts.set('Events', await events());
      process.kill(controller.pid, 'SIGTERM');
      expect(await controller.ended).toBe(0);
      texts.set('log', controller.stdout() + controller.stderr());
      texts.set('log of the agent', pod.agent.stdout() + pod.agent.stderr());
      for (const [file, text] of await filesOf(installation.at.dir)) {
        if (!file.startsWith('haproxy-0/')) texts.set(file, text);
      }

      // The pages have content, and HAProxy has the secrets.
      expect(texts.get('HAProxyCfg')).toContain('"content"');
      expect(texts.get('the state')).toContain('"quarantine"');
      expect(texts.get('Ingresses')).toContain('192.0.2.44');
      const served = new Map(
        [...(await filesOf(installation.at.dir))].filter(([file]) => file.includes('/trees/')),
      );
      for (const one of ['key', 'token', 'hash'] as const)
        expect(leaks(served, { [one]: secrets[one] }), one).not.toEqual([]);
      expect(leaks(texts, secrets)).toEqual([]);
    });
  });
});
