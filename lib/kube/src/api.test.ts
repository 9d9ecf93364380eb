import { Cancelled, Retry } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { reset, ScriptedApi, sends, status } from './testing/scripted-api.ts';

const path = '/api/v1/configmaps';

test('sends bodies as JSON, and returns answers unchanged', async () => {
  const server = await ScriptedApi.start();
  server.next(sends(201, { some: 'answer', created: '2030-01-01T00:00:00Z', unknown: { field: [1] } }));
  const answer = await server.client().json({
    method: 'POST',
    path,
    query: { fieldManager: 'a b', left: undefined },
    body: { x: 'ü' },
  });
  expect(answer).toEqual({ some: 'answer', created: '2030-01-01T00:00:00Z', unknown: { field: [1] } });
  expect(server.calls[0]).toMatchObject({
    method: 'POST',
    path,
    query: { fieldManager: 'a b' },
    body: { x: 'ü' },
  });
  expect(server.calls[0]?.query).not.toHaveProperty('left');
});

test('a refusal says what was asked and why it was refused', async () => {
  const server = await ScriptedApi.start();
  server.next(sends(409, status(409, 'Conflict')), sends(502, 'a page of a proxy'));
  const api = server.client();
  await expect(api.json({ path })).rejects.toMatchObject({
    code: 409,
    reason: 'Conflict',
    message: `GET ${path}: 409 Conflict: Conflict, says the test`,
  });
  await expect(api.json({ path })).rejects.toMatchObject({ code: 502 });
});

test('a missing right and bad credentials name the server and the remedy', async () => {
  const server = await ScriptedApi.start();
  const forbidden = 'secrets is forbidden: User "u" cannot list resource "secrets" in API group ""';
  server.next(sends(403, { code: 403, reason: 'Forbidden', message: forbidden }));
  server.next(sends(403, { code: 403, reason: 'Forbidden', message: 'exceeded quota' }));
  server.next(sends(401, status(401, 'Unauthorized')));
  const api = server.client();
  await expect(api.json({ path })).rejects.toThrow(
    `${forbidden}; grant this right on ${api.server} with a Role or ClusterRole`,
  );
  await expect(api.json({ path })).rejects.toThrow(/exceeded quota$/);
  await expect(api.json({ path })).rejects.toThrow(`renew the credentials for ${api.server}`);
});

test('a missing or incomplete answer and a failed connection are a Retry', async () => {
  const server = await ScriptedApi.start();
  server.next(
    reset(),
    () => undefined,
    (response) => void response.writeHead(200).write('{"half":'),
  );
  const api = server.client();
  await expect(api.json({ path })).rejects.toThrow(Retry);
  await expect(api.json({ path, timeout: 50 })).rejects.toThrow('no answer in time');
  await expect(api.json({ path, timeout: 50 })).rejects.toThrow(Retry);
});

test('an aborted request is a Cancelled, before and while it runs', async () => {
  const server = await ScriptedApi.start();
  server.otherwise(() => undefined);
  const api = server.client();
  await expect(api.json({ path, signal: AbortSignal.abort() })).rejects.toThrow(Cancelled);
  await expect(api.json({ path, signal: AbortSignal.timeout(20) })).rejects.toThrow(Cancelled);
});

test('the timeout of a stream ends with its head, and destroying it ends the request', async () => {
  const server = await ScriptedApi.start();
  const closed = Promise.withResolvers<void>();
  server.next((response) => {
    response.on('close', closed.resolve);
    response.writeHead(200).flushHeaders();
    setTimeout(() => response.write('late'), 2_500);
  });
  const body = await server.client().stream({ path, timeout: 2_000 });
  const [first] = await body.take(1).toArray();
  expect(String(first)).toBe('late');
  body.destroy();
  await closed.promise;
});

test('one pool of connections serves all requests', async () => {
  const server = await ScriptedApi.start();
  const sockets = new Set<unknown>();
  server.otherwise((response) => {
    sockets.add(response.socket);
    response.writeHead(200).end('{}');
  });
  const api = server.client();
  for (let request = 0; request < 20; request++) await api.json({ path });
  expect(sockets.size).toBeLessThan(3);
});

test('closing ends the requests that still run, and refuses new ones', async () => {
  const server = await ScriptedApi.start();
  server.next((response) => response.writeHead(200).flushHeaders());
  const api = server.client();
  const body = await api.stream({ path });
  const ended = expect(body.toArray()).rejects.toThrow();
  await api.close();
  await ended;
  await expect(api.json({ path })).rejects.toThrow(Cancelled);
});
