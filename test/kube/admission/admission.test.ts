import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { root } from '../../e2e/haptic-process.ts';
import { until } from '../../haproxy/until.ts';
import { ingress as ingressOf, ingressClass } from '../../support/objects.ts';
import { Installation } from '../../support/installation.ts';
import { servedSerial } from './asked.ts';
import { validatedWatch, WebhookPlace } from './webhook.ts';

/** A custom validator that refuses wildcard hosts. */
const judge = {
  use: join(root, 'examples/plugins/no-wildcard-hosts.mjs'),
  options: { allow: ['*.shop.test'] },
};

const ingress = (name: string, host: string, spec: object = {}): object =>
  ingressOf(name, { host, service: 'app', spec });

forEachCluster(
  (cluster, programs) => {
    describe('the webhook', () => {
      test('validates changes of our objects, and ignores all others', async () => {
        await using namespace = await cluster().namespace();
        const haproxy = await haproxyBinary('3.4');
        const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
        const webhook = await WebhookPlace.open(installation.at.dir);
        await installation.install();
        await installation.apply(ingressClass);
        const pod = await installation.startPod('haproxy-0', haproxy);
        const admission = {
          use: '@haptic/admission',
          enabled: true,
          options: { host: '127.0.0.1', port: webhook.port, tls: webhook.tls },
        };
        const controller = await installation.startController([pod], {
          haproxy,
          plugins: [judge, admission],
        });
        await controller.untilLogged('deployed a plan to a pod');

        await webhook.register(cluster(), `haptic-${namespace.name}`, {
          ingresses: validatedWatch({ namespaces: [namespace.name] }),
        });

        const said = (error: Error & { readonly stderr?: string }): string => error.stderr ?? error.message;
        const refusal = (object: object): Promise<string> =>
          installation.apply(object).then(() => 'admitted', said);

        // API servers take a moment to follow a new webhook.
        await until(async () => (await refusal(ingress('probe', '*.example.org'))) !== 'admitted', {
          deadlineMs: 60_000,
        });
        expect(await refusal(ingress('bad', '*.example.org'))).toMatch(
          /admission webhook "ingresses\.admission\.haproxy-haptic\.org" denied the request: .*no-wildcard-hosts.*the host \*\.example\.org is not allowed/s,
        );
        expect(await refusal(ingress('good', 'good.example.org'))).toBe('admitted');
        expect(await refusal(ingress('good', '*.bad.example.org'))).toContain('not allowed');

        // An object of another class is never validated, even while the controller is away.
        expect(await refusal(ingress('foreign', '*.example.org', { ingressClassName: 'other' }))).toBe(
          'admitted',
        );
        // An object that gets our class is validated.
        expect(await refusal(ingress('foreign', '*.example.org'))).toContain('not allowed');
        // An object that gets another class is not validated.
        expect(await refusal(ingress('good', '*.example.org', { ingressClassName: 'other' }))).toBe(
          'admitted',
        );
        await installation.kubectlRun(['delete', 'ingress', 'foreign', 'good']);

        // Renewed certificates cause no failed connection.
        const former = await servedSerial(webhook);
        await webhook.certify();
        await until(async () => (await servedSerial(webhook)) !== former, { deadlineMs: 60_000 });
        expect(await refusal(ingress('good', 'good.example.org'))).toBe('admitted');

        // Without a controller, changes of our objects are denied and all others are allowed.
        process.kill(controller.pid, 'SIGTERM');
        expect(await controller.ended).toBe(0);
        expect(await refusal(ingress('late', 'late.example.org'))).toContain('failed calling webhook');
        expect(await refusal(ingress('other', 'x.example.org', { ingressClassName: 'other' }))).toBe(
          'admitted',
        );
        expect(await installation.kubectlRun(['delete', 'ingress', 'good'])).toContain('deleted');
      });
    });
  },
  ['1.37'],
);
