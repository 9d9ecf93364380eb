import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { configResource, deleteObject, getObject, mergeObject } from '@haptic/kube';
import { definitionResource, shippedDefinitions } from '../../../lib/upgrade/src/crds/apply.ts';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { chart, helm, render } from '../../chart/helm.ts';
import { withOwnClusters } from '../../cluster/index.ts';
import { place, start, untilServing } from '../../e2e/haptic-process.ts';
import { tempDir } from '../../haproxy/temp-dir.ts';
import { until } from '../../haproxy/until.ts';
import { hapticCommand } from '../../program/index.ts';
import { releases } from '../../releases/index.ts';
import { secrets } from '../state/stored.ts';
import { fileWith, haptic } from './command.ts';

const how = { fieldManager: 'test' };
const definition = (plural: string) => ({
  resource: definitionResource,
  name: `${plural}.haproxy-haptic.org`,
});
const config = { resource: configResource, namespace: 'default', name: 'haptic' };

withOwnClusters((startCluster) => {
  test.each(releases)(
    'definitions, state, libraries and values of $version are taken over',
    async (released) => {
      const { access } = await startCluster({ controllers: false });
      const { api } = access;
      const kubeconfig = await fileWith(access.adminKubeconfig);
      const { rules } = (await render()).hooks.find(({ kind }) => kind === 'ClusterRole')!;
      const asJob = `--kubeconfig=${await fileWith(await access.user({ cluster: rules! }))}`;
      await helm(['install', 'haptic', released.chart, '--no-hooks'], { kubeconfig });

      // Definitions: one is missing, one is old, and no field of the config is lost.
      const shipped = await shippedDefinitions();
      const [missing, old] = [definition('haproxycfgs'), definition('haproxytemplateconfigs')];
      await deleteObject(api, missing);
      await until(async () => !(await getObject(api, missing)), { what: 'the definition is gone' });
      const renamed = { spec: { names: { shortNames: ['other'] } } };
      await mergeObject(api, old, renamed, how);
      const before = await getObject(api, config);

      // Another program's definition stops the command before it writes anything.
      const libraries = definition('haproxytemplatelibraries');
      const { versions } = (await getObject(api, libraries))!['spec'] as { versions: object[] };
      const foreign = [...versions, { ...versions[0], name: 'v9', storage: false }];
      await mergeObject(api, libraries, { spec: { versions: foreign } }, how);
      expect(await haptic('apply-crds', asJob)).toMatch(/^2: .*would lose the version v9.*Go project/s);
      expect(await getObject(api, missing)).toBeUndefined();
      await mergeObject(api, libraries, { spec: { versions } }, how);

      expect(await haptic('apply-crds', asJob)).toMatch(/^0: haproxycfgs\S+ created.*configs\S+ updated/s);
      expect(await getObject(api, old)).toMatchObject(
        shipped.find(({ metadata }) => metadata.name === old.name)!,
      );
      expect(await getObject(api, config)).toEqual(before);
      const annotations = { 'haproxy-haptic.org/version': '99.0.0' };
      const newer = await mergeObject(api, old, { ...renamed, metadata: { annotations } }, how);
      expect(await haptic('apply-crds', asJob, '--output=json')).toMatch(
        /^0: .*"unchanged".*"kept".*"unchanged"/,
      );
      expect((await getObject(api, old))!['spec']).toEqual(newer['spec']);

      // State: a controller that starts on a refused config needs the stored one.
      const documents = readdirSync(released.state).map((file) => [
        basename(file, '.json'),
        readFileSync(join(released.state, file), 'base64'),
      ]);
      await mergeObject(
        api,
        { ...config, resource: secrets, name: 'haptic-state' },
        { data: Object.fromEntries(documents) as object },
        how,
      );
      await mergeObject(api, config, { spec: { haproxyConfig: { template: '{{' } } }, how);
      const controller = await startController(kubeconfig);
      await untilServing(controller, () => controller.stdout().includes('accepted before the restart'));
      await mergeObject(api, config, { spec: { haproxyConfig: null } }, how);
      await untilServing(controller, () => controller.stdout().includes('accepted a configuration'));
      expect(controller.stdout()).not.toMatch(/cannot (?:be )?read|unreadable/);

      // Values: with this flag Helm takes the defaults of the old chart.
      const upgrade = ['upgrade', 'haptic', chart, '--reuse-values', '--dry-run=server'];
      expect((await helm(upgrade, { kubeconfig })).includes('--prepare')).toBe(true);
    },
  );
});

async function startController(kubeconfig: string): Promise<ReturnType<typeof start>> {
  const options = { host: '127.0.0.1', port: 0 };
  const folder = await tempDir();
  const tls = { ca: `${folder}/ca.crt`, cert: `${folder}/tls.crt`, key: `${folder}/tls.key` };
  const plugins = [
    { use: '@haptic/health', options },
    { use: '@haptic/metrics', options },
    { use: '@haptic/certificates', options: { name: 'haptic', folder } },
    { use: '@haptic/deploy-agent', options: { tls } },
  ];
  const [node, ...program] = hapticCommand;
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    `--host-config=${await fileWith(JSON.stringify({ plugins }))}`,
    `--haproxy=${await haproxyBinary('3.4')}`,
  ];
  return start(node, [...program, 'run', ...flags], await place());
}
