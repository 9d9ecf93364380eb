import { describe, expect, test } from 'vitest';
import { ScriptedApi, sends, status } from '../../../lib/kube/src/testing/scripted-api.ts';
import { InstallationSecrets } from './installation-secrets.ts';

const signal = new AbortController().signal;
const config = { metadata: { name: 'haptic', uid: 'owner' } };
const renewal = { secret: 'agent', texts: { 'tls.crt': 'x' }, reason: 'test' } as const;

async function open(found: object | undefined, headers: Readonly<Record<string, string>> = {}) {
  const api = await ScriptedApi.start();
  api.otherwise((response, call) => {
    const isConfig = call.path.endsWith('/haproxytemplateconfigs/haptic');
    const answer =
      isConfig && found !== undefined ? sends(200, found, headers) : sends(404, status(404, 'NotFound'));
    return answer(response, call);
  });
  const options = { api: api.client(), namespace: 'here', name: 'haptic', config: 'haptic' };
  return { api, secrets: new InstallationSecrets(options) };
}

describe('the Secrets of an installation', () => {
  test('are judged by the time of the API server, not of this machine', async () => {
    const { secrets } = await open(config, { date: 'Tue, 01 Jan 2041 00:00:00 GMT' });
    expect((await secrets.read(signal)).now).toBe(Date.UTC(2041, 0, 1));
  });

  test.each([
    ['missing', undefined],
    ['being deleted', { metadata: { ...config.metadata, deletionTimestamp: '2041-01-01T00:00:00Z' } }],
  ])('are not made while the config is %s', async (_, found) => {
    const { secrets } = await open(found);
    await expect(secrets.read(signal)).rejects.toThrow(
      'no certificates are made before there is a HAProxyTemplateConfig here/haptic',
    );
  });

  test('are left to another controller that writes first', async () => {
    const { api, secrets } = await open(config);
    const found = await secrets.read(signal);
    api.next(sends(409, status(409, 'AlreadyExists')));
    expect(await secrets.write(found, renewal, signal)).toBe(false);
    api.next(sends(403, status(403, 'Forbidden')));
    await expect(secrets.write(found, renewal, signal)).rejects.toThrow('Forbidden');
  });
});
