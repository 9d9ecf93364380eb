import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readCpuLimit, sizeFor } from './container-size.ts';

const GIB = 2 ** 30;
const node = {
  usableCpus: 96,
  descriptors: 1_048_576,
  cpuLimit: undefined,
  cpuRequest: 1,
  memoryLimit: undefined,
};

test.each([
  [{ cpuRequest: undefined }, undefined, undefined],
  [{}, 8, 100_000],
  [{ cpuRequest: 0, usableCpus: 2 }, 2, 100_000],
  [{ cpuRequest: 24 }, 24, 100_000],
  [{ cpuLimit: 0.25, memoryLimit: GIB / 2 }, 1, 4_096],
  [{ cpuLimit: 2.5, memoryLimit: 16 * GIB, cpuRequest: undefined }, 3, 131_072],
  [{ cpuLimit: 80 }, 64, 100_000],
  [{ descriptors: 65_536 }, 8, undefined],
  [{ descriptors: 0, memoryLimit: GIB }, 8, undefined],
])('%j gets %s threads and %s connections', (container, threads, connections) => {
  expect(sizeFor({ ...node, ...container })).toEqual({ threads, connections });
});

test.each([
  [{ 'cpu.max': '150000 100000\n' }, 1.5],
  [{ 'cpu.max': 'max 100000\n' }, undefined],
  [{ 'cpu/cpu.cfs_quota_us': '50000\n', 'cpu/cpu.cfs_period_us': '100000\n' }, 0.5],
  [{ 'cpu/cpu.cfs_quota_us': '-1\n', 'cpu/cpu.cfs_period_us': '100000\n' }, undefined],
  [{}, undefined],
])('the cgroup %j has the limit %s', (files, limit) => {
  const dir = mkdtempSync(join(tmpdir(), 'haptic-cgroup-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  mkdirSync(join(dir, 'cpu'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
  expect(readCpuLimit(dir)).toBe(limit);
});
