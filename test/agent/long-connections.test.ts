import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { render } from '../support/proxy.ts';
import { applyOf, planIdOf, type Files } from './plan.ts';
import { Pod } from './pod.ts';

/** One more than HAProxy 3.4 lets a worker survive by default (`mworker-max-reloads`). */
const RELOADS = 52;

/** What the libraries of the chart render for this pod. */
async function libraryFiles(pod: Pod, version: string): Promise<Files> {
  const listeners = { i80: { bind: `127.0.0.1:${pod.port}` } };
  // HAProxy answers when it has the whole body, so the request runs as long as the test wants.
  const waits = 'http-request wait-for-body time 10m at-least 2\n';
  const config = {
    settings: { timeouts: { client: '10m' } },
    templateSnippets: { 'frontend-before-body': { template: waits } },
  };
  const { files } = await render({ config }, { listeners, version, dir: pod.socketDir });
  return Object.fromEntries(
    files.entries.map(({ path }) => [path, Buffer.from(files.read(path)).toString()]),
  );
}

forEachVersion(({ binary, minor }) => {
  test(`a request that takes longer than ${RELOADS} reloads is answered`, { timeout: 120_000 }, async () => {
    const pod = await Pod.create(binary);
    await pod.startHaproxy();
    await pod.startAgent();
    const files = await libraryFiles(pod, `${minor}.0`);
    expect((await pod.apply(applyOf(files))).body.outcome).toBe('reload');
    const client = connect({ host: '127.0.0.1', port: pod.port });
    await once(client, 'connect');
    client.write('POST / HTTP/1.1\r\nhost: a.test\r\nconnection: close\r\ncontent-length: 2\r\n\r\n1');
    for (let seq = 2; seq < RELOADS + 2; seq += 1) {
      const again = applyOf(files, { token: { epoch: 1, seq }, expect: planIdOf(files) });
      expect((await pod.apply(again)).body).toMatchObject({ outcome: 'reload' });
    }
    client.write('2');
    expect(await text(client)).toMatch(/^HTTP\/1\.1 404 /);
  });
}, versionsOfOwnLogic);
