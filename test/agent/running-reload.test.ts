import { execFileSync } from 'node:child_process';
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { onCleanup } from '../haproxy/cleanup.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { applyOf, planIdOf } from './plan.ts';
import { runningPod } from './running-pod.ts';

forEachVersion(({ binary }) => {
  test.each([
    ['reload', '127.0.0.1 value\n'],
    ['rejected', 'no-address value\n'],
  ])('a scheduled reload is pending until it ends as %s', async (outcome, entries) => {
    const { pod } = await runningPod(binary, { 'reload-interval-min': '1500' });
    // The new configuration reads a map from a named pipe, so the reload lasts until the test closes the pipe.
    const pipe = join(pod.dir, 'pipe.map');
    execFileSync('mkfifo', [pipe]);
    const one = pod.site('one');
    const two = pod.site('two', { extra: `http-request set-var(txn.held) src,map_ip(${pipe})` });
    await pod.apply(applyOf(one));
    const { body } = await pod.apply(applyOf(two, { token: { epoch: 1, seq: 2 }, expect: planIdOf(one) }));
    expect(body.outcome).toBe('scheduled');

    const writer = await until(() => open(pipe, constants.O_WRONLY | constants.O_NONBLOCK), {
      what: 'HAProxy reads the pipe',
    });
    onCleanup(() => writer.close());
    expect(await pod.state()).toMatchObject({
      inStep: false,
      generation: body.generation,
      pendingReload: { planId: planIdOf(two), dueMs: 0 },
    });

    await writer.write(entries);
    await writer.close();
    const ended = await pod.state(`after=${body.generation}&waitMs=20000`);
    expect(ended).toMatchObject({ inStep: true, pendingReload: null, lastApply: { outcome } });
  });
}, versionsOfOwnLogic);
