import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { CONTROLLER, tlsContents } from '../../agent/tls-secret.ts';
import { CertificateAuthority } from '../../cluster/certificates.ts';
import { forEachCluster, type ClusterAccess } from '../../cluster/index.ts';
import { root } from '../../e2e/haptic-process.ts';
import { onCleanup } from '../../haproxy/cleanup.ts';
import { freePort } from '../../haproxy/free-port.ts';
import { until } from '../../haproxy/until.ts';
import { ingress, ingressClass } from '../../support/objects.ts';
import { Installation } from '../../support/installation.ts';
import { controllerRules } from '../rbac/controller-rules.ts';
import { withoutResources } from '../rbac/missing-rights.ts';
import { isSoak } from '../../support/soak.ts';

const judge = { use: join(root, 'examples/plugins/no-wildcard-hosts.mjs'), options: { allow: [] } };
const WAIT = { deadlineMs: 60_000 };

interface Webhooks {
  readonly webhooks?: readonly { readonly name: string }[];
}

/** The plugins of a controller whose webhook API servers reach at this place. */
async function pluginsFor(
  folder: string,
  configuration: string,
  place: { readonly service: string } | { readonly port: number },
): Promise<readonly object[]> {
  const port = 'port' in place ? place.port : await freePort();
  const names = 'port' in place ? { names: ['localhost'] } : { webhookService: place.service };
  const at = 'port' in place ? { url: `https://localhost:${port}/validate` } : place;
  const tls = { cert: join(folder, 'tls.crt'), key: join(folder, 'tls.key') };
  const register = { configuration, ca: join(folder, 'ca.crt'), ...at };
  return [
    judge,
    { use: '@haptic/certificates', enabled: true, options: { name: 'haptic', folder, ...names } },
    { use: '@haptic/admission', enabled: true, options: { host: '127.0.0.1', port, tls, register } },
  ];
}

/** An installation whose chart made the object for the webhooks. */
async function openWorld(cluster: ClusterAccess, kubectl: string, namespace: string) {
  const installation = await Installation.open(cluster, kubectl, namespace);
  const configuration = `haptic-${namespace}`;
  const object = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: configuration },
  };
  await installation.install();
  await installation.apply(ingressClass, object);
  onCleanup(async () => {
    await installation.kubectlRun(['delete', 'validatingwebhookconfiguration', configuration]);
  });
  const rules = controllerRules(undefined, {
    also: ['certificates', 'admission'],
    webhook: configuration,
  });
  const registered = async (): Promise<string> => {
    const text = await installation.kubectlRun([
      'get',
      'validatingwebhookconfiguration',
      configuration,
      '--output=json',
    ]);
    return ((JSON.parse(text) as Webhooks).webhooks ?? [])
      .map(({ name }) => name)
      .toSorted()
      .join();
  };
  return {
    installation,
    configuration,
    object,
    registered,
    haproxy: await haproxyBinary('3.4'),
    kubeconfig: await installation.controllerKubeconfig(rules),
    folder: join(installation.at.dir, 'tls'),
  };
}

const OURS = ['ingresses.admission', 'ingresses.deletion', 'services.deletion']
  .map((name) => `${name}.haproxy-haptic.org`)
  .join();

forEachCluster(
  (cluster, programs) => {
    describe('a controller with the plugin for certificates', () => {
      test('makes them, registers its webhook, and restores what others change', async () => {
        await using namespace = await cluster().namespace();
        const { installation, registered, object, ...own } = await openWorld(
          cluster(),
          programs.kubectl,
          namespace.name,
        );
        const { haproxy, kubeconfig, folder, configuration } = own;
        const pod = await installation.startPod('haproxy-0', haproxy);
        const plugins = await pluginsFor(folder, configuration, { port: await freePort() });
        const controller = await installation.startController([pod], { haproxy, plugins, kubeconfig });
        const untilRegistered = (): Promise<unknown> =>
          until(async () => (await registered()) === OURS, WAIT).catch((error: Error) => {
            throw new Error(`${error.message}\n${controller.stdout()}`, { cause: error });
          });
        await untilRegistered();
        const refusal = (): Promise<string> =>
          installation.apply(ingress('bad', { host: '*.example.org', service: 'app' })).then(
            () => 'admitted',
            (error: { readonly stderr: string }) => error.stderr,
          );
        await until(async () => /is not allowed/.test(await refusal()), WAIT);

        // `kubectl replace` removes the webhooks, as Helm and Argo CD do when they are told to replace objects.
        const replacing = JSON.stringify(object);
        await installation.kubectlRun(['replace', '-f', '-'], replacing);
        await untilRegistered();

        const value = {
          name: 'other.example.org',
          clientConfig: { url: 'https://localhost:1/' },
          admissionReviewVersions: ['v1'],
          sideEffects: 'None',
        };
        const added = JSON.stringify([{ op: 'add', path: '/webhooks/-', value }]);
        const kind = 'validatingwebhookconfiguration';
        await installation.kubectlRun(['patch', kind, configuration, '--type=json', '-p', added]);
        await untilRegistered();

        // Applying the object of the chart again, as an upgrade does, leaves them.
        await installation.apply(object);
        await installation.kubectlRun(
          ['apply', '--server-side', '--field-manager=helm', '-f', '-'],
          replacing,
        );
        expect(await registered()).toBe(OURS);

        await installation.kubectlRun(['delete', 'secret', 'haptic-controller-tls']);
        await until(() => installation.kubectlRun(['get', 'secret', 'haptic-controller-tls']), WAIT);

        const watch = {
          apiVersion: 'networking.k8s.io/v1',
          resources: 'ingresses',
          namespaces: [namespace.name],
        };
        const spec = { watchedResources: { ingresses: watch } };
        await installation.kubectlRun([
          'patch',
          'htplcfg',
          'haptic',
          '--type=merge',
          '-p',
          JSON.stringify({ spec }),
        ]);
        await until(async () => (await registered()) === '', WAIT);
        expect(controller.stdout()).not.toContain('forbidden');
      });

      test('is asked although it is not ready, while the configuration is refused', async () => {
        await using namespace = await cluster().namespace();
        const { installation, registered, ...own } = await openWorld(
          cluster(),
          programs.kubectl,
          namespace.name,
        );
        const { haproxy, kubeconfig, folder, configuration } = own;
        const ports = [{ port: 443 }];
        await installation.apply({
          apiVersion: 'v1',
          kind: 'Service',
          metadata: { name: 'haptic-webhook' },
          spec: { ports },
        });
        const isAsked = async (): Promise<boolean> => {
          const field = '--output=jsonpath={.spec.publishNotReadyAddresses}';
          return (await installation.kubectlRun(['get', 'service', 'haptic-webhook', field])) === 'true';
        };
        const setTemplate = (own: object | null): Promise<string> => {
          const spec = { templateSnippets: { own } };
          return installation.kubectlRun([
            'patch',
            'htplcfg',
            'haptic',
            '--type=merge',
            '-p',
            JSON.stringify({ spec }),
          ]);
        };
        const pod = await installation.startPod('haproxy-0', haproxy);
        const plugins = await pluginsFor(folder, configuration, { service: 'haptic-webhook' });
        const first = await installation.startController([pod], { haproxy, plugins, kubeconfig });
        await until(async () => (await registered()) === OURS, WAIT);
        expect(await isAsked()).toBe(false);
        process.kill(first.pid, 'SIGTERM');
        await first.ended;

        await setTemplate({ template: '{% if %}' });
        await installation.startController([pod], { haproxy, plugins, kubeconfig });
        await until(isAsked, WAIT);
        await setTemplate(null);
        await until(async () => !(await isAsked()), WAIT);
      });

      test.runIf(isSoak)('names a missing right, and starts when it is granted', async () => {
        await using namespace = await cluster().namespace();
        const haproxy = await haproxyBinary('3.4');
        const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
        await installation.install();
        const rules = controllerRules(undefined, { also: ['certificates'] });
        const kubeconfig = await installation.controllerKubeconfig({
          ...rules,
          namespace: withoutResources(rules.namespace, 'secrets'),
        });
        const folder = join(installation.at.dir, 'tls');
        const options = { name: 'haptic', folder };
        const plugins = [{ use: '@haptic/certificates', enabled: true, options }];
        const controller = await installation.startController([], { haproxy, plugins, kubeconfig });
        const problem = async (): Promise<string | undefined> => {
          const { checks } = JSON.parse((await controller.health('/readyz')).body) as {
            readonly checks: readonly { readonly plugin: string; readonly problem?: string }[];
          };
          return checks.find(({ plugin }) => plugin === 'certificates')?.problem;
        };
        await controller.untilLogged('answers probes');
        await until(async () => /secrets .*forbidden.*grant this right/.test((await problem()) ?? ''), WAIT);
        const [role = ''] = (await installation.kubectlRun(['get', 'roles', '--output=name']))
          .trim()
          .split('\n');
        const granted = JSON.stringify({ rules: rules.namespace });
        await installation.kubectlRun(['patch', role, '--type=merge', '-p', granted]);
        await until(async () => (await problem()) === undefined, WAIT);
      });

      test('uses the Secrets of another issuer without writing any', async () => {
        await using namespace = await cluster().namespace();
        const haproxy = await haproxyBinary('3.4');
        const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
        await installation.install();
        const folder = join(installation.at.dir, 'tls');
        const options = { name: 'haptic', folder, issuer: 'secrets' };
        const plugins = [{ use: '@haptic/certificates', enabled: true, options }];
        const rules = controllerRules(undefined, { also: ['certificates-external'] });
        const kubeconfig = await installation.controllerKubeconfig(rules);
        const controller = await installation.startController([], { haproxy, plugins, kubeconfig });
        await controller.untilLogged('the certificates are not complete');
        expect(controller.stdout()).toContain('the Secret haptic-controller-tls does not exist yet');
        const issuer = await CertificateAuthority.create('cert-manager');
        const { cert, key, ca } = await tlsContents(issuer, CONTROLLER);
        const stringData = { 'tls.crt': cert, 'tls.key': key, 'ca.crt': ca };
        const metadata = { name: 'haptic-controller-tls' };
        await installation.apply({
          apiVersion: 'v1',
          kind: 'Secret',
          type: 'kubernetes.io/tls',
          metadata,
          stringData,
        });
        await until(async () => (await readFile(join(folder, 'tls.crt'), 'utf8')) === cert, WAIT);
        const secrets = await installation.kubectlRun(['get', 'secrets', '--output=name']);
        // The controller also stores its state in a Secret, sooner or later.
        const others = secrets
          .trim()
          .split('\n')
          .filter((name) => name !== 'secret/haptic-state');
        expect(others).toEqual(['secret/haptic-controller-tls']);
      });
    });
  },
  ['1.37'],
);
