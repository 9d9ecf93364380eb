import { Refused, type MergedConfig } from '@haptic/core/contract';
import { fakeClock, fixtureView } from '@haptic/core/fakes';
import { sha256 } from '@haptic/core/tools';
import { expect, test } from 'vitest';
import { templateConfig } from '../testing/templates.ts';
import { compileConfig } from './compile.ts';
import { Compiler } from './compiler.ts';
import { createNames } from './names/registry.ts';
import type { Program } from './program.ts';

const whole = templateConfig({
  main: '{% section "s" %}\nglobal\n    {% include "line-*" %}\n    log {% include "word-*" %} {% include "named" %}\n{% endsection %}\n{% include "section-*" %}\n',
  snippets: {
    'line-a': '    maxconn {{ settings.most }}\n',
    'line-b': '    {% include "inner" %}\n',
    inner: '    daemon\n',
    'word-a': 'stdout',
    named: 'local0',
    'section-a': '{% section "a" %}\ndefaults a\n{% endsection %}\n',
    unused: '# nothing\n',
  },
  files: { 'a.txt': 'a' },
  settings: { most: 1 },
});

function without(...names: readonly string[]): MergedConfig {
  const kept = <T>(group: Readonly<Record<string, T>>) =>
    Object.fromEntries(Object.entries(group).filter(([name]) => !names.includes(name)));
  return { ...whole, templateSnippets: kept(whole.templateSnippets), files: kept(whole.files) };
}

async function outputOf(program: Program, config: MergedConfig): Promise<string> {
  const fleet = { haproxyVersion: '3.4.0', paths: { base: '/', workerSocket: '/s' } };
  const options = { signal: new AbortController().signal, deadlineMs: 60_000, clock: fakeClock() };
  const { pieces, files, events } = await program.render(
    { config, fleet, view: fixtureView({}, {}) },
    options,
  );
  return JSON.stringify([pieces, files, events.map(({ message }) => message)]);
}

/** A compiler that has compiled the whole configuration, and counts whether it compiles again. */
function warmCompiler() {
  const names = createNames(sha256);
  const looked = { up: 0 };
  const get = names.globals.get.bind(names.globals);
  Object.assign(names.globals, { get: (name: string) => (looked.up++, get(name)) });
  const compiler = new Compiler(names);
  compiler.compile(whole, new Set());
  expect(looked.up).toBeGreaterThan(0);
  looked.up = 0;
  return { compiler, looked };
}

test.each<[string, MergedConfig]>([
  ['other settings', { ...whole, settings: { most: 2, more: true } }],
  ['fewer lines', without('line-b', 'inner')],
  ['fewer words', without('word-a')],
  ['fewer sections', without('section-a')],
  ['fewer files and unused snippets', without('a.txt', 'unused')],
])('a variant with %s is not compiled, and renders as if it were', async (_, config) => {
  const { compiler, looked } = warmCompiler();
  const output = await outputOf(compiler.compile(config, new Set()), config);
  expect(looked.up).toBe(0);
  expect(output).toBe(await outputOf(compileConfig(config, createNames(sha256)), config));
  expect(output).not.toBe(await outputOf(compiler.compile(whole, new Set()), whole));
});

test.each<[string, MergedConfig]>([
  ['a snippet that is named', without('inner')],
  ['a setting', { ...whole, settings: {} }],
])('a variant that lacks %s is refused', (_, config) => {
  expect(() => warmCompiler().compiler.compile(config, new Set())).toThrow(Refused);
});

test('a changed snippet is compiled', async () => {
  const named = { ...whole.templateSnippets['named']!, template: 'local7' };
  const config = { ...whole, templateSnippets: { ...whole.templateSnippets, named } };
  expect(await outputOf(warmCompiler().compiler.compile(config, new Set()), config)).toContain('local7');
});
