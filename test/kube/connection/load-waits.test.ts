import { expect, test } from 'vitest';
import { ScriptedApi, sends, status } from '../../../lib/kube/src/testing/scripted-api.ts';
import { until } from '../../haproxy/until.ts';
import { startSource } from '../source-crd/source.ts';

test('loads nothing before discovery knows the served kinds', async () => {
  const server = await ScriptedApi.start();
  let isAway = true;
  server.otherwise((response, call) => {
    const isDiscovery = ['/api', '/apis'].includes(call.path);
    if (isDiscovery && isAway) return sends(503, status(503, 'Away'))(response, call);
    if (call.query['watch'] !== undefined) return response.writeHead(200).flushHeaders();
    return sends(200, { metadata: { resourceVersion: '1' }, items: [] })(response, call);
  });
  const source = await startSource({
    kubeconfig: server.kubeConfigText(),
    namespace: 'here',
    discoveryInterval: 10,
  });
  const { server: url } = server.kubeConfig();
  const fields = { server: url, context: 'test', user: 'test', namespace: 'here' };
  expect(source.log.records).toContainEqual(
    expect.objectContaining({ fields: expect.objectContaining(fields) as object }),
  );
  expect(JSON.stringify(source.log.records)).not.toContain('secret-token');
  let hasAnswered = false;
  const loading = source.load().finally(() => (hasAnswered = true));
  loading.catch(() => undefined);
  // The configuration objects are watched now, so only discovery is missing.
  const watches = (): number => server.calls.filter(({ query }) => query['watch'] !== undefined).length;
  await until(() => watches() >= 2, { deadlineMs: 30_000, what: 'the configuration is watched' });
  const asked = server.calls.length;
  await until(() => server.calls.length > asked + 10, { deadlineMs: 30_000, what: 'discovery goes on' });
  expect(hasAnswered).toBe(false);
  isAway = false;
  await expect(loading).rejects.toThrow('there is no HAProxyTemplateConfig');
});
