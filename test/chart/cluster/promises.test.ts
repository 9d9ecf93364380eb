import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { helmBinary } from '../../../tools/kube/index.ts';
import { currentMinor, forEachCluster } from '../../cluster/index.ts';
import { jsonLines, place, start, type LogLine } from '../../e2e/haptic-process.ts';
import { promise } from '../../impact/promise-site.ts';
import { command } from '../../inspect/shop.ts';
import { WebhookPlace } from '../../kube/admission/webhook.ts';
import { sharedDefinitions } from '../../kube/definitions.ts';
import { leanCommand } from '../../program/index.ts';
import { Installation } from '../../support/installation.ts';
import { ingress, service } from '../../support/objects.ts';
import { isSoak } from '../../support/soak.ts';
import { render } from '../helm.ts';
import { podSpec } from '../manifests.ts';

const POLL = { timeout: 120_000, interval: 500 };
const INSTALLED =
  /^(?:ServiceAccount|(?:Cluster)?Role(?:Binding)?|IngressClass|ValidatingWebhookConfiguration|HAProxyTemplate\w+)$/;

forEachCluster(
  (cluster, programs) => {
    test("another namespace's path, an override and its release are denied in a promise's name", async () => {
      await using shop = await cluster().namespace();
      await using blog = await cluster().namespace();
      await sharedDefinitions(cluster().api);
      const installation = await Installation.open(cluster(), programs.kubectl, shop.name);
      const other = await Installation.open(cluster(), programs.kubectl, blog.name);
      const { dir } = installation.at;
      const name = `haptic-${shop.name}`;
      const values = {
        watchNamespaces: [shop.name, blog.name],
        ingressClass: { name },
        preRolloutValidation: { prepare: false },
      };
      const release = await render({ release: name, namespace: shop.name, values });
      // The controller runs on this machine, with the chart's account. The tests of the libraries run elsewhere.
      const objects = [...release.all, ...release.hooks]
        .filter(({ kind, metadata }) => INSTALLED.test(kind) && !metadata.name.endsWith('-crds'))
        .map((one) =>
          one.kind === 'HAProxyTemplateLibrary'
            ? { ...one, spec: { ...one.spec, validationTests: {} } }
            : one,
        );
      const asAdmin = async (verb: string, list: typeof objects): Promise<void> => {
        for (const [isOther, items] of Map.groupBy(list, ({ metadata }) => metadata.namespace === blog.name))
          await (isOther ? other : installation).kubectlRun(
            [verb, '-f', '-'],
            JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
          );
      };
      await asAdmin('create', objects);
      await using _installed = { [Symbol.asyncDispose]: () => asAdmin('delete', objects) };
      const site = (id: string, path: string) =>
        ingress(id, { host: 'shop.test', paths: { [path]: id }, spec: { ingressClassName: name } });
      await installation.apply(service('web'), site('web', '/'));
      await other.apply(service('blog'));

      const kubeconfigOf = async (account: string): Promise<string> => {
        const token = (await installation.kubectlRun(['create', 'token', `${name}-${account}`])).trim();
        const users = [{ name: 'test', user: { token } }];
        await writeFile(
          join(dir, account),
          JSON.stringify({ ...(JSON.parse(cluster().adminKubeconfig) as object), users }),
        );
        return `--kubeconfig=${join(dir, account)}`;
      };
      const { port, tls, ca } = await WebhookPlace.open(dir);
      await writeFile(join(dir, 'webhook-ca.crt'), ca);
      const local = (text: string): string => text.replaceAll(/\/(?:etc|run)\/haptic/g, dir);
      const { data } = release.ofKind('ConfigMap').find(({ data }) => 'haptic.config.yaml' in data)!;
      const { plugins } = parse(local(data['haptic.config.yaml']!)) as {
        plugins: { use: string; options: Record<string, unknown> }[];
      };
      for (const { use, options } of plugins) {
        if (/health|metrics/.test(use)) Object.assign(options, { host: '127.0.0.1', port: 0 });
        if (!use.endsWith('admission')) continue;
        const register = {
          ...(options['register'] as object),
          ca: join(dir, 'webhook-ca.crt'),
          service: undefined,
          url: `https://127.0.0.1:${port}/validate`,
        };
        Object.assign(options, { host: '127.0.0.1', port, register, deadline: '29s', tls });
      }
      await writeFile(join(dir, 'haptic.config.yaml'), JSON.stringify({ plugins }));
      const [node, ...program] = leanCommand;
      const haproxy = `--haproxy=${await haproxyBinary('3.4')}`;
      const args = podSpec(release.one('Deployment', `${name}-controller`))!.containers[0]!.args.map(local);
      const run = async () =>
        start(node, [...program, ...args, await kubeconfigOf('controller'), haproxy], installation.at);
      let controller = await run();

      const read = (what: string, path: string) =>
        installation.kubectlRun(['get', what, `--output=jsonpath={${path}}`]);
      const webhooks = () => read(`validatingwebhookconfiguration/${name}-${shop.name}`, '.webhooks[*].name');
      await expect
        .poll(async () => (await webhooks()) || controller.stdout() + controller.stderr(), POLL)
        .toContain('haproxypromises.admission');
      const answer = (of: Installation, proposed: object): Promise<string> =>
        of
          .kubectlRun(
            ['create', '--dry-run=server', '--warnings-as-errors', '-f', '-'],
            JSON.stringify(proposed),
          )
          .then(
            () => 'admitted',
            (error: { readonly stderr: string }) => error.stderr,
          );
      const cart = (expected: object) => promise(`${shop.name}/cart`, { 'http://shop.test/cart': expected });
      await expect
        .poll(() => answer(installation, cart({ refused: true })), POLL)
        .toMatch(/^Warning: promise: .*does not hold yet/);
      expect(await answer(installation, cart({}))).toMatch(/denied.*expected either/);
      await installation.apply(cart({ service: 'web' }));
      await expect
        .poll(() => read('hpromise/cart', '.status.conditions[0].message'), POLL)
        .toBe('1 of 1 requests hold');

      const named = `HAProxyPromise ${shop.name}/cart`;
      expect(await answer(other, site('blog', '/cart'))).toContain(
        `denied the request: promise: the change breaks ${named}`,
      );
      expect(await answer(other, site('blog', '/blog'))).toBe('admitted');

      // Either rule may change while the other leads /cart to the Service.
      const rule = (id: string, path: string, to: string) =>
        ingress(id, { host: 'shop.test', paths: { [path]: to }, spec: { ingressClassName: name } });
      await installation.apply(service('next'), rule('cart', '/cart', 'web'));
      const pair = [rule('web', '/', 'next'), rule('cart', '/basket', 'web')];
      for (const one of pair)
        await expect
          .poll(
            () => installation.kubectlRun(['apply', '--dry-run=server', '-f', '-'], JSON.stringify(one)),
            POLL,
          )
          .toContain('dry run');
      const ends = await Promise.allSettled(pair.map((one) => installation.apply(one)));
      expect(ends.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);

      const config = {
        templateSnippets: {
          'frontend-before-own': { template: 'http-request deny if { path_beg /cart }\n' },
        },
      };
      const valuesFile = join(dir, 'values.json');
      await writeFile(valuesFile, JSON.stringify({ ...values, config }));
      const flags = [
        `--values=${valuesFile}`,
        `--release=${name}`,
        `--namespace=${shop.name}`,
        `--helm=${await helmBinary()}`,
      ];
      const preflight = async (): Promise<string> => {
        const job = start(
          node,
          [...program, 'preflight', ...flags, haproxy, await kubeconfigOf('preflight')],
          await place(),
        );
        return `${await job.ended}: ${job.stdout()}${job.stderr()}`;
      };
      const breach = `the configuration breaks ${named}: GET http://shop.test/cart: expected Service web, found status 403`;
      const refusal = new RegExp(`^1: .*refused live: promise: ${breach}`, 's');
      expect(await preflight()).toMatch(refusal);
      // Without nodes it stays pending. `diff` reads the names of the release from it.
      const { template } = release.one('Deployment', `${name}-controller`).spec as {
        template: { metadata: object };
      };
      await installation.apply({
        apiVersion: 'v1',
        kind: 'Pod',
        ...template,
        metadata: { ...template.metadata, name },
      });
      const diff = await command(
        'diff',
        ...flags.filter((flag) => !flag.startsWith('--release')),
        haproxy,
        `--kubeconfig=${installation.kubeconfig}`,
      );
      expect(diff.out + diff.err).toMatch(/PromiseBroken.*cart: expected Service web, found status 403/s);

      const patch = (spec: object) =>
        installation.kubectlRun(['patch', `htplcfg/${name}`, '--type=merge', '-p', JSON.stringify({ spec })]);
      await patch(config);
      await expect
        .poll(() => read(`htplcfg/${name}`, '.status.conditions[0].message'), POLL)
        .toContain(breach);
      expect(controller.stdout()).not.toMatch(/forbidden/);
      process.kill(controller.pid, 'SIGTERM');
      await controller.ended;
      // Both statuses must come from the next controller.
      await installation.kubectlRun([
        'patch',
        `htplcfg/${name}`,
        '--subresource=status',
        '--type=merge',
        '-p',
        '{"status":{"conditions":null}}',
      ]);
      await installation.kubectlRun([
        'patch',
        'hpromise/cart',
        '--subresource=status',
        '--type=merge',
        '-p',
        '{"status":{"conditions":null}}',
      ]);
      controller = await run();
      await expect
        .poll(() => read(`htplcfg/${name}`, '.status.conditions[0].message'), POLL)
        .toContain(breach);
      await expect.poll(() => read('hpromise/cart', '.status.conditions[0].reason'), POLL).toBe('Holds');

      await patch({ promises: { override: [`${shop.name}/cart`] } });
      await expect.poll(() => read('hpromise/cart', '.status.conditions[0].reason'), POLL).toBe('Broken');
      await expect
        .poll(() => read('events', '.items[?(@.reason=="PromiseBroken")].message'), POLL)
        .toContain('does not hold any more: GET http://shop.test/cart');
      expect(await read('hpromise/cart', '.status.lost')).toBe('[0]');
      expect(controller.stdout()).not.toMatch(/forbidden/);
      process.kill(controller.pid, 'SIGTERM');
      await controller.ended;

      controller = await run();
      const doctor = async (): Promise<string> => {
        const lines = jsonLines(() => controller.stdout())() as readonly LogLine[];
        const page = lines.find(({ msg }) => msg === 'answers probes')?.['port'];
        return page ? (await command('doctor', `--controller=http://127.0.0.1:${Number(page)}`)).out : '';
      };
      await expect.poll(doctor, POLL).toMatch(/PromiseBroken.*cart: expected Service web, found status 403/s);
      process.kill(controller.pid, 'SIGTERM');
      await controller.ended;

      if (!isSoak) return;
      // As if only the running program kept the promise: the live config breaks it, too, but its status says that it holds.
      const holds = [{ op: 'add', path: '/status/holding', value: [0] }];
      await installation.kubectlRun([
        'patch',
        'hpromise/cart',
        '--subresource=status',
        '--type=json',
        '-p',
        JSON.stringify(holds),
      ]);
      expect(await preflight()).toMatch(refusal);
    });
  },
  [currentMinor],
);
