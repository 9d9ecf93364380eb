import { Cancelled } from '@haptic/core/contract';
import { expect, test, vi } from 'vitest';
import { listAll } from './reflector/list.ts';
import { ScriptedApi, sends, status } from './testing/scripted-api.ts';

const path = '/api/v1/configmaps';
const refusing = (code: number, seconds: number) =>
  sends(code, status(code, 'Busy'), { 'retry-after': String(seconds) });

test('a patient client repeats a request after Retry-After', async () => {
  const server = await ScriptedApi.start();
  server.next(refusing(429, 1), refusing(429, 0), sends(200, 'done'));
  const begun = performance.now();
  expect(await server.client().patient().json({ method: 'PATCH', path, body: 1 })).toBe('done');
  expect(performance.now() - begun).toBeGreaterThan(990);
  expect(server.calls.map(({ body }) => body)).toEqual([1, 1, 1]);
});

test.each([
  [429, 4],
  [504, 1],
])('a request that always gets %i is sent %i times', async (code, times) => {
  const server = await ScriptedApi.start();
  server.otherwise(refusing(code, 0));
  await expect(server.client().patient().json({ path })).rejects.toMatchObject({ code });
  expect(server.calls).toHaveLength(times);
});

test('closing the client ends the wait', async () => {
  const server = await ScriptedApi.start();
  server.otherwise(refusing(429, 200));
  const api = server.client();
  const ended = api
    .patient()
    .json({ path })
    .catch((error: unknown) => error);
  await vi.waitFor(() => expect(server.calls).toHaveLength(1));
  await api.close();
  expect(await ended).toBeInstanceOf(Cancelled);
});

test('a list goes on at the page that got 429', async () => {
  const server = await ScriptedApi.start();
  const page = (name: string, next: string) =>
    sends(200, { metadata: { resourceVersion: '1', continue: next }, items: [{ metadata: { name } }] });
  server.next(page('a', 'two'), refusing(429, 0), page('b', ''));
  const request = { path, pageSize: 1, timeout: 10_000 };
  await listAll(server.client(), request, () => undefined, new AbortController().signal);
  expect(server.calls.map(({ query }) => query['continue'])).toEqual([undefined, 'two', 'two']);
});
