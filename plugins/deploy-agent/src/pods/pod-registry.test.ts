import { createServer, type Server } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Rendered } from '@haptic/core/contract';
import { noMeter, systemClock } from '@haptic/core/host';
import { memoryLog } from '@haptic/core/testing';
import type { PodEndpoint } from './endpoints.ts';
import { Epoch } from '../client/epoch.ts';
import { KnownPlans } from '../transfer/known-plans.ts';
import { PlanChunks } from '../transfer/plan-chunks.ts';
import { PodSession } from './pod-session.ts';
import { fleetProblem } from './pod-states.ts';
import { PodRegistry } from './pod-registry.ts';

/** Accepts requests and never answers. */
let silent: Server;
let url: string;
let registry: PodRegistry;
let changes: number;

const settings = {
  port: 1,
  applyTimeout: 60_000,
  poll: 1_000,
  driftInterval: 60_000,
  waves: { soak: 0, size: 1 },
};

beforeEach(async () => {
  silent = createServer(() => {}).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  changes = 0;
  const log = memoryLog();
  const changed = (): void => void (changes += 1);
  const shared = { plans: new KnownPlans(), chunks: new PlanChunks(), epoch: new Epoch(() => undefined) };
  registry = new PodRegistry({
    open: (endpoint, left) =>
      new PodSession({
        ...shared,
        standsBy: () => false,
        settings: () => settings,
        log,
        clock: systemClock,
        meter: noMeter,
        changed,
        endpoint,
        left,
      }),
    log,
    changed,
  });
});

afterEach(async () => {
  await registry.close();
  silent.closeAllConnections();
  silent.close();
});

const pod = (name: string, more: Partial<PodEndpoint> = {}): PodEndpoint => ({
  id: name,
  name,
  url,
  ...more,
});

test('the pods are known after the first list, even an empty one', async () => {
  expect(fleetProblem(registry)).toContain('not known yet');
  registry.set([]);
  await registry.known;
  expect(fleetProblem(registry)).toBeUndefined();
  registry.set([pod('a'), pod('b', { stops: true })]);
  expect(fleetProblem(registry)).toBe('no answer from a');
});

test('a pod keeps its session until it is removed, and another pod with its name gets a new one', () => {
  registry.set([pod('a', { id: '1' }), pod('b')]);
  const first = registry.byName('a')!;
  registry.set([pod('a', { id: '1', stops: true }), pod('b'), pod('c')]);
  expect(registry.byName('a')).toBe(first);
  expect(first.stops).toBe(true);
  registry.set([pod('c'), pod('a', { id: '2', uid: 'u' }), pod('b')]);
  expect(first.left.aborted).toBe(true);
  expect(registry.byName('a')).not.toBe(first);
  expect(registry.byName('a')).toMatchObject({ id: '2', stops: false });
  expect(registry.byName('a')?.pod()).toMatchObject({ name: 'a', uid: 'u' });
  expect(registry.sessions.map(({ id }) => id).toSorted()).toEqual(['2', 'b', 'c']);
  expect(changes).toBe(3);
});

test('many pods can be added and removed at once', async () => {
  const pods = Array.from({ length: 50 }, (_, index) => pod(`p${index}`));
  registry.set(pods.slice(0, 1));
  registry.set(pods);
  const { sessions } = registry;
  registry.set([]);
  expect(sessions.every(({ left }) => left.aborted)).toBe(true);
  expect(registry.sessions).toEqual([]);
  await registry.close();
});

test('a deployment to a removed pod ends', async () => {
  registry.set([pod('a')]);
  const session = registry.byName('a')!;
  const plan = { id: 'x'.repeat(64), binds: [] };
  const order = {
    plan: { pod: 'a', mode: 'reload', reasons: ['why'], ops: [], inPlaceOps: [], files: [], binds: [] },
    rendered: { plan } as unknown as Rendered,
    validated: true,
  } as const;
  const asked = once(silent, 'request');
  const deploying = session.deploy(order, new AbortController().signal);
  await asked;
  registry.set([]);
  expect(await deploying).toMatchObject({
    pod: 'a',
    result: 'unreachable',
    reasons: ['why'],
    message: 'the pod is gone',
  });
});
