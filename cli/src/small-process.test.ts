import { expect, test } from 'vitest';
import { missingFlags } from './small-process.ts';

const none = { execArgv: [], nodeOptions: '' };

test('processes that live long start over once, with what their kind needs', () => {
  for (const command of ['agent', 'run']) {
    const flags = missingFlags(command, none);
    expect(flags, command).not.toEqual([]);
    expect(missingFlags(command, { ...none, execArgv: flags }), command).toEqual([]);
  }
  for (const command of ['up', 'render', '--help', 'constructor', undefined]) {
    expect(missingFlags(command, none), command).toEqual([]);
  }
});

test.each([
  [{ ...none, execArgv: ['--max-semi-space-size=64'] }],
  [{ ...none, execArgv: ['--max_semi_space_size=64'] }],
  [{ ...none, nodeOptions: ' --enable-source-maps  --max-semi-space-size=64' }],
])('what an operator has set stays: %j', (settings) => {
  expect(missingFlags('run', settings).join()).not.toContain('semi-space');
});

test('a heap of a given size grows as Node.js decides', () => {
  const settings = { ...none, nodeOptions: '--max-old-space-size=2048' };
  expect(missingFlags('run', settings).join()).not.toMatch(/growing|old-space/);
});
