import { expect, test } from 'vitest';
import { render } from './helm.ts';
import { podSpec, type Manifest } from './manifests.ts';

const nameOf = ({ kind, metadata }: Manifest): string => `${kind}/${metadata.name}`;
const hooksOf = async (values: object): Promise<ReadonlyMap<string, Manifest>> =>
  new Map((await render({ values })).hooks.map((hook) => [nameOf(hook), hook]));

test('definitions come before the check, and each Job after what it needs', async () => {
  const { hooks } = await render();
  const weights = hooks.map((hook) => [nameOf(hook), hook.metadata.annotations!['helm.sh/hook-weight']]);
  expect(Object.fromEntries(weights)).toEqual({
    'ServiceAccount/haptic-crds': '-10',
    'ClusterRole/haptic-ingress-crds': '-10',
    'ClusterRoleBinding/haptic-ingress-crds': '-10',
    'Job/haptic-crds': '-5',
    'ServiceAccount/haptic-preflight': '0',
    'Role/haptic-preflight': '0',
    'RoleBinding/haptic-preflight': '0',
    'Role/haptic-preflight-reader': '0',
    'RoleBinding/haptic-preflight-reader': '0',
    'ClusterRole/haptic-ingress-preflight-reader': '0',
    'ClusterRoleBinding/haptic-ingress-preflight-reader': '0',
    'Secret/haptic-preflight': '0',
    'Job/haptic-preflight': '5',
  });
  for (const { metadata } of hooks) {
    const isReader = metadata.name.endsWith('-reader');
    expect(metadata.labels).toHaveProperty(['app.kubernetes.io/instance'], 'haptic');
    expect(metadata.annotations).toMatchObject({
      'helm.sh/hook': isReader ? 'pre-upgrade' : 'pre-install,pre-upgrade',
      'helm.sh/hook-delete-policy': `before-hook-creation,hook-succeeded${isReader ? ',hook-failed' : ''}`,
    });
  }
  expect(JSON.stringify(hooks).length, 'values, and no rendered library').toBeLessThan(20_000);
});

test.for([
  ['an upgrade has no hook in a namespace that it creates', ['--is-upgrade'], ['ingress', 'old']],
  ['a render for Argo CD has hooks in all watched namespaces', [], ['ingress', 'old', 'new']],
] as const)('%s', async ([, args, namespaces]) => {
  const extraManifests = [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'new' } }];
  const { hooks } = await render({ args, values: { watchNamespaces: ['old', 'new'], extraManifests } });
  expect(new Set(hooks.flatMap(({ metadata }) => metadata.namespace ?? []))).toEqual(new Set(namespaces));
});

test('values switch the hooks off, and the rights of the preparation with it', async () => {
  const off = { crds: { apply: false }, preRolloutValidation: { enabled: false } };
  expect((await hooksOf(off)).size).toBe(0);
  const hooks = await hooksOf({ preRolloutValidation: { prepare: false } });
  expect(podSpec(hooks.get('Job/haptic-preflight')!)!.containers[0]!.args).not.toContain('--prepare');
  expect(hooks.has('Role/haptic-preflight')).toBe(false);
});

test('the Job gets copies of the objects that only the release creates', async () => {
  const env = [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'rules', key: 'key' } } }];
  const volumes = [
    { name: 'own', configMap: { name: 'rules' } },
    { name: 'foreign', secret: { secretName: 'other' } },
  ];
  const extraManifests = ['ConfigMap', 'Secret'].map((kind) => {
    return { apiVersion: 'v1', kind, metadata: { name: 'rules' }, data: { key: 'dGV4dA==' } };
  });
  const validators = [{ name: 'policy', files: ['*'], container: { image: 'policy', env } }];
  const values = { controller: { volumes, validators }, extraManifests };
  const hooks = await hooksOf(values);
  const name = 'haptic-preflight-rules';
  for (const { kind, data } of extraManifests) expect(hooks.get(`${kind}/${name}`)?.data).toEqual(data);
  expect(podSpec(hooks.get('Job/haptic-preflight')!)).toMatchObject({
    initContainers: [{ restartPolicy: 'Always', env: [{ valueFrom: { secretKeyRef: { name } } }] }],
    volumes: expect.arrayContaining([{ name: 'own', configMap: { name } }, volumes[1]]) as unknown,
  });
  expect(JSON.parse(atob(hooks.get('Secret/haptic-preflight')!.data['values.json']!))).toMatchObject(values);
});
