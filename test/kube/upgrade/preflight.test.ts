import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { chart, render } from '../../chart/helm.ts';
import { podSpec } from '../../chart/manifests.ts';
import { currentMinor, forEachCluster } from '../../cluster/index.ts';
import { onCleanup } from '../../haproxy/cleanup.ts';
import { isSoak } from '../../support/soak.ts';
import { fileWith, measuredPreflight, preflight } from './command.ts';
import { faultyApi, relayKubeconfig } from './faulty-api.ts';

/** Fewer libraries have fewer tests. */
const { libraries: shipped } = parse(readFileSync(join(chart, 'values.yaml'), 'utf8')) as {
  libraries: object;
};
const libraries = Object.fromEntries(
  Object.entries(shipped).flatMap(([name, on]) => (on === true ? [[name, false]] : [])),
);

const snippet = (template: string): object => ({ templateSnippets: { 'frontend-before-own': { template } } });
const assertions = [{ type: 'contains', target: 'haproxy.cfg', pattern: 'never-rendered' }];
const widgets = { apiVersions: ['example.com/v1'], resources: 'widgets' };
const validators = [{ name: 'policy', socketPath: '/nonexistent/policy.sock', files: ['*'] }];
const judge = `
import { z } from '@haptic/core/contract';
const refuse = (candidate, findings) => findings.add({ severity: 'error', message: 'not on Fridays' });
const setup = ({ hooks }) => hooks.validate.tap('own', refuse);
export default { name: 'own', apiVersion: 1, judge: 'custom', options: z.object({}), setup };
`;
const misspelt = { service: { spec: { ipFamilyPolice: 'SingleStack' } } };

const cases: Readonly<Record<string, readonly [object, RegExp, ...string[]]>> = {
  'another chart version': [
    {},
    /^1: refused version: the release has chart 9\.9\.9/,
    '--expect-chart-version=9.9.9',
  ],
  'other libraries': [{}, /^1: .*refused chart: the release has the libraries x/s, '--expect-libraries=x'],
  'an unknown value': [{ controler: {} }, /^1: .*refused chart: .*controller\?/s],
  'no Helm': [{}, /^2: .*failed chart: no Helm at/s, '--helm=/nonexistent'],
  'an unknown field': [misspelt, /^1: .*spec.ipFamilyPolice: unknown field.*ipFamilyPolicy/s],
  'a wrong type': [{ controller: { env: [{ name: 'A', value: 1 }] } }, /^1: .*env.0.value: expected string/s],
  'a kind that is not served': [
    { extraManifests: [{ apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'a' } }] },
    /^1: .*has no kind Widget/s,
  ],
  'a watch that is not served': [
    { config: { watchedResources: { widgets } } },
    /^1: .*widgets.* is not served/s,
  ],
  'a broken template': [{ config: snippet('{{ nothing() }}') }, /^1: .*refused configuration: .*nothing/s],
  'a failing test': [
    { config: { validationTests: { own: { assertions } } } },
    /^1: .*validation test "own"/s,
  ],
  'a refusal by HAProxy': [
    { config: snippet('no-such-directive\n') },
    /^1: .*unknown keyword 'no-such-directive'/s,
  ],
  'a refusal by a plugin': [
    { controller: { plugins: [{ use: '/etc/haptic/own.mjs' }], pluginFiles: { 'own.mjs': judge } } },
    /^1: .*not on Fridays/s,
  ],
  'an absent validator': [{ config: { validators } }, /^2: .*validator policy: not judged/s],
  'a skipped validator, and a test of a kind that the cluster lacks': [
    {
      config: {
        validators,
        watchedResources: { widgets: { ...widgets, optional: true } },
        validationTests: { own: { requires: ['widgets'], assertions } },
      },
    },
    /^0: .*validator policy skipped/s,
    '--skip-validator=policy',
  ],
};

forEachCluster(
  (cluster) => {
    const asAnyone = async (): Promise<string> => `--kubeconfig=${await fileWith(await cluster().user({}))}`;

    test.for(Object.entries(cases))('%s', async ([, [values, expected, ...flags]]) => {
      expect(await preflight({ libraries, ...values }, await asAnyone(), ...flags)).toMatch(expected);
    });

    test("the Job's arguments and values give the objects of the release, in spite of null values", async () => {
      const ingressClass = { create: null, controllerName: 'example.com/internal' };
      const values = { ingressClass, preRolloutValidation: { prepare: false } };
      const release = await render({ values, args: ['--skip-tests'] });
      const hook = (kind: string) =>
        release.hooks.find((one) => one.kind === kind && one.metadata.name === 'haptic-preflight')!;
      const [, , ...args] = podSpec(hook('Job'))!.containers[0]!.args;
      const complete = JSON.parse(atob(hook('Secret').data['values.json']!)) as object;
      const output = await preflight(complete, ...args, await asAnyone(), '--output=json');
      expect(output).toMatch(/^0: \{"status":"passed"/);
      expect((JSON.parse(output.slice(3)) as { steps: object[] }).steps[2]).toMatchObject({
        objects: [...release.all, ...release.hooks].map(({ kind, metadata }) => `${kind}/${metadata.name}`),
        libraries: (release.one('HAProxyTemplateConfig').spec.libraryRefs as { name: string }[]).map(
          ({ name }) => name,
        ),
      });
    });

    test.runIf(isSoak)(
      'with every library, its processes together stay below half of the memory limit of the Job',
      async () => {
        const values = { libraries: { annotations: ['ingress-nginx', 'haproxy-ingress', 'haproxytech'] } };
        const job = (await render({ values })).hooks.find(
          ({ kind, metadata }) => kind === 'Job' && metadata.name === 'haptic-preflight',
        )!;
        const [, gibibytes] = /"limits":\{[^}]*"memory":"(\d+)Gi"/.exec(JSON.stringify(job))!;
        const { output, peakMiB } = await measuredPreflight(values, await asAnyone());
        console.log(`haptic preflight with every library: ${peakMiB} MiB`);
        expect(output).toMatch(/^0: /);
        expect(peakMiB).toBeGreaterThan(50);
        expect(peakMiB).toBeLessThan((Number(gibibytes) * 1024) / 2);
      },
    );

    test.each([
      ['GET /apis', 500, /^2: .*failed cluster: GET \/apis: 500/s],
      ['GET /openapi/v3/apis/apps/v1', 403, /^2: .*failed schemas: GET \/openapi\S+ 403/s],
      ['GET /version', 'silence', /^2: .*failed cluster: timed out after 1 s/s],
    ] as const)('%s with %s is no verdict', async (request, fault, expected) => {
      const server = faultyApi(cluster().api, (sent) => (sent === request ? fault : undefined));
      await once(server.listen(0, '127.0.0.1'), 'listening');
      onCleanup(() => server.close().closeAllConnections());
      const kubeconfig = await fileWith(relayKubeconfig((server.address() as AddressInfo).port));
      const timeout = fault === 'silence' ? '1s' : '5m';
      expect(await preflight({ libraries }, `--kubeconfig=${kubeconfig}`, `--timeout=${timeout}`)).toMatch(
        expected,
      );
    });

    test('a folder of schemas stands for the cluster', async () => {
      const folderWith = async (text: string): Promise<string> =>
        `--schema-dir=${dirname(await fileWith(text))}`;
      const core = await folderWith(
        `kind: ValidatingAdmissionPolicy\n---\n${JSON.stringify(await cluster().api.json({ path: '/openapi/v3/api/v1' }))}`,
      );
      expect(await preflight({ libraries }, core)).toMatch(/^0: .*objects fit, \d+ skipped/s);
      expect(await preflight({ libraries, ...misspelt }, core)).toMatch(/^1: .*unknown field/s);
      expect(await preflight({}, await folderWith(''))).toMatch(/^2: .*has no object/s);
      expect(await preflight({}, await folderWith('no: schema'))).toMatch(
        /^2: .*file.yaml: expected an OpenAPI/s,
      );
    });
  },
  [currentMinor],
);
