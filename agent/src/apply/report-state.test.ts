import { expect, test } from 'vitest';
import { reportState, type StateOptions } from './report-state.ts';

const QUERY = { plan: false, files: false, verify: false, health: false, waitMs: 0 };

test('a reload that ends while HAProxy is being asked is reported with its new worker', async ({
  signal,
}) => {
  const record = { value: { pid: 1, planId: 'old', treeId: 'old' } };
  const observe = async (): Promise<object> => {
    const worker = { pid: record.value.pid };
    // The worker has answered. The reload ends before the master answers, too.
    record.value = await Promise.resolve({ pid: 2, planId: 'new', treeId: 'new' });
    return { worker, record: worker.pid === record.value.pid ? record.value : undefined };
  };
  const trees = { pointer: () => ({ id: 'new', record: { planId: 'new' } }), drift: () => [] };
  const options = { record, watch: { observe }, trees, fence: {}, applier: {}, layout: {}, deferred: {} };
  expect(await reportState(options as unknown as StateOptions, QUERY, signal)).toMatchObject({
    worker: { pid: 2 },
    running: 'new',
    inStep: true,
    pendingReload: null,
  });
});
