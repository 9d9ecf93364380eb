import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { conformanceSuite } from '../../../tools/conformance/index.ts';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { root } from '../../e2e/haptic-process.ts';
import { freePort } from '../../haproxy/free-port.ts';
import { until } from '../../haproxy/until.ts';
import { configObject, libraryObject } from '../../support/config-objects.ts';
import { gateway, gatewayClass, GROUP, object, route, to } from '../../support/gateway-objects.ts';
import { Installation } from '../../support/installation.ts';
import { service } from '../../support/objects.ts';
import { validatedWatch, WebhookPlace } from '../admission/webhook.ts';
import { controllerRules } from '../rbac/controller-rules.ts';

const LIBRARIES = 'base features features-access features-backends features-http ssl gateway'.split(' ');
const KINDS = ['gatewayclasses', 'gateways', 'httproutes'];
const patience = { deadlineMs: 90_000 };

const policy = (spec: object, name = 'app') =>
  object('HAProxyRoutePolicy', 'guard', { targetRefs: [{ kind: 'HTTPRoute', name }], ...spec });
const unsupported = [{ ...to('web'), retry: { backoff: '2h' } }];

/** The watch of the definitions, as the chart adds it. */
async function definitionsWatch(): Promise<object> {
  const template = await readFile(join(root, 'chart/templates/_gateway.tpl'), 'utf8');
  return parse(/^ {2}gatewayDefinitions:\n(?: {4}.*\n)+/m.exec(template)![0]) as object;
}

withOwnClusters((start) => {
  test(
    'an API server asks about routes and policies, and stores their statuses',
    { timeout: 360_000 },
    async () => {
      const { access } = await start({ controllers: false });
      const installation = await Installation.open(
        access,
        (await kubePrograms(currentMinor)).kubectl,
        'default',
      );
      const kubectl = (words: string, input?: string) => installation.kubectlRun(words.split(' '), input);
      const { definitions } = await conformanceSuite();
      await kubectl(`create -f ${KINDS.map((kind) => join(definitions, `${GROUP}_${kind}.yaml`)).join()}`);
      await installation.install();
      const libraries = LIBRARIES.map((name) => libraryObject('default', name));
      const settings = {
        listeners: { i80: { bind: `127.0.0.1:${await freePort()}` } },
        ssl: { listeners: {} },
      };
      await installation.apply(
        ...libraries,
        configObject('default', libraries, { settings, watchedResources: await definitionsWatch() }),
        gatewayClass,
        gateway('main', [{ port: installation.port }], { addresses: [{ value: '127.0.0.1' }] }),
        route('app', [{ filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] }]),
        service('web'),
      );
      const haproxy = await haproxyBinary('3.4');
      const pod = await installation.startPod('haproxy-0', haproxy);
      const webhook = await WebhookPlace.open(installation.at.dir);
      const options = { host: '127.0.0.1', port: webhook.port, tls: webhook.tls };
      const controller = await installation.startController([pod], {
        haproxy,
        kubeconfig: await installation.controllerKubeconfig(
          controllerRules(LIBRARIES, { also: ['gateway'] }),
        ),
        plugins: [{ use: '@haptic/admission', enabled: true, options }],
      });
      await installation.untilAnswers(pod, 'app.test', 302, controller);
      await webhook.register(access, 'haptic', {
        httproutes: validatedWatch({ apiVersions: [`${GROUP}/v1`], resources: 'httproutes' }),
        policies: validatedWatch({
          apiVersions: ['haproxy-haptic.org/v1alpha1'],
          resources: 'haproxyroutepolicies',
        }),
      });

      const answer = (proposed: KubeObject): Promise<string> =>
        kubectl('create --dry-run=server --warnings-as-errors -f -', JSON.stringify(proposed)).then(
          () => 'admitted',
          (error: { readonly stderr: string }) => error.stderr,
        );
      await until(
        async () => /denied.*Dropped Rule 0/.test(await answer(route('new', unsupported))),
        patience,
      );
      for (const [proposed, expected] of [
        [route('new', [to('web')], { hostnames: ['new.test'] }), /^admitted$/],
        [route('new', unsupported, { parentRefs: [{ name: 'foreign' }] }), /^admitted$/],
        [route('new', [to('gone')], { hostnames: ['new.test'] }), /^Warning: BackendNotFound/],
        [policy({ allow: ['10.0.0.0/8'] }), /^admitted$/],
        [policy({ allow: ['10.0.0/8'] }), /denied.*spec\.allow\.0: expected an address/],
        [policy({ allow: ['10.0.0/8'] }, 'later'), /denied.*spec\.allow\.0: expected an address/],
        [policy({ allow: [] }, 'later'), /^Warning: TargetNotFound/],
        [policy({ basicAuth: { secretName: 'later' } }), /^Warning: SecretNotFound/],
      ] as const)
        expect.soft(await answer(proposed)).toMatch(expected);

      const untilSays = (name: string, list: string, reasons: string) =>
        until(async () => {
          const said = await kubectl(`get ${name} -o jsonpath={.status${list}.conditions[*].reason}`);
          if (said !== reasons) throw new Error(`${name} says "${said}"`);
          return true;
        }, patience);
      const untilPolicySays = (reasons: string) =>
        untilSays('haproxyroutepolicy/guard', '.ancestors[*]', reasons);
      await installation.apply(policy({ allow: [] }));
      await installation.untilAnswers(pod, 'app.test', 403, controller);
      await untilPolicySays('Accepted ResolvedRefs Programmed');
      await kubectl('delete httproute/app');
      await untilPolicySays('TargetNotFound ResolvedRefs');
      await installation.apply(route('app', [to('web')], { parentRefs: [{ name: 'foreign' }] }));
      await untilPolicySays('');

      await untilSays('gatewayclass/haptic', '', 'Accepted SupportedVersion');
      await kubectl(`annotate --overwrite crd/gateways.${GROUP} ${GROUP}/bundle-version=v1.99.0`);
      await untilSays('gatewayclass/haptic', '', 'Accepted UnsupportedVersion');

      process.kill(controller.pid, 'SIGTERM');
      await controller.ended;
      expect(await answer(route('new', unsupported))).toBe('admitted');
      const { spec } = policy({ allow: [] });
      expect(await answer(object('HAProxyRoutePolicy', 'other', spec as object))).toContain(
        'failed calling webhook',
      );
    },
  );
});
