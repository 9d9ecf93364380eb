import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { haproxyBinary } from '../../tools/haproxy/index.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { profiles, render } from './helm.ts';
import { hapticCommand } from '../program/index.ts';
import { isSoak } from '../support/soak.ts';

const root = join(import.meta.dirname, '../..');

/** Different configurations of the profiles, each with the names of its profiles. */
const configurations = new Map<string, string[]>();
beforeAll(async () => {
  for (const { name, file } of profiles) {
    const { spec } = (await render({ args: [`--values=${file}`] })).one('HAProxyTemplateConfig');
    // The shipped libraries are the same files. Labels of pods change nothing, and no validator runs here.
    const {
      libraryRefs: _refs,
      podSelector: _pods,
      validators: _validators,
      ...own
    } = spec as object & {
      readonly [key: string]: unknown;
    };
    const text = JSON.stringify(own);
    configurations.set(text, [...(configurations.get(text) ?? []), name]);
  }
});

test('the tests of all libraries pass with the configuration of every profile', async () => {
  const haproxy = await haproxyBinary('3.4');
  expect([...configurations.values()].flat()).toHaveLength(profiles.length);
  for (const [spec, names] of configurations) {
    const folder = await tempDir();
    const kind = { apiVersion: 'haproxy-haptic.org/v1alpha1', kind: 'HAProxyTemplateConfig' };
    const config = { ...kind, metadata: { name: 'profile' }, spec: JSON.parse(spec) as object };
    await writeFile(join(folder, 'config.yaml'), JSON.stringify(config));
    const [node, ...program] = hapticCommand;
    // The short run has all tests for the default configuration, and one check by HAProxy for the others.
    const tests = isSoak || names.includes('default') ? [] : ['--test=base-without-routes'];
    const args = ['validate', `--config=${folder}`, `--haproxy=${haproxy}`, ...tests];
    const { exitCode, all } = await execa(node, [...program, ...args], {
      cwd: root,
      all: true,
      reject: false,
    });
    expect({ names, exitCode, all }).toEqual({ names, exitCode: 0, all: expect.any(String) as string });
  }
});
