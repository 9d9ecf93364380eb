import { spawnSync } from 'node:child_process';
import type { Rendered } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { haproxyWords } from '../../plugins/renderer/src/testing/haproxy-words.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { hostileClasses, linesOf } from '../routing/injection.ts';
import { writeFiles } from '../support/proxy.ts';
import { isSoak } from '../support/soak.ts';
import { annotationsOf, bothSpellings, examples, objectsOf, type Example } from './examples.ts';
import { renderer, tables } from './fixtures.ts';

/** HAProxy reads no log format in these lines, except in header values of a check, which are host names. */
const WITHOUT_FORMATS = /^\s*(?:server|cookie|http-check send) /;

/** One example for each declared annotation, with its value changed. */
function changed(change: (value: string) => string): readonly Example[] {
  return [...new Set(tables.rows.values())].map(({ name }) => {
    const example = bothSpellings.find((one) => name in annotationsOf(one)) ?? { given: {}, model: {} };
    return { ...example, given: { ...example.given, [name]: change(annotationsOf(example)[name] ?? '') } };
  });
}

async function alerts(binary: string, dir: string, rendered: Rendered): Promise<string> {
  await writeFiles(dir, rendered);
  const { status, stderr } = spawnSync(binary, ['-c', '-dr', '-C', dir, '-f', 'haproxy.cfg'], {
    encoding: 'utf8',
  });
  return status === 0
    ? ''
    : `${status}: ${stderr
        .match(/\[ALERT.{0,300}/g)
        ?.slice(0, 6)
        .join('\n')}`;
}

const changes = [
  ...Object.entries(hostileClasses).flatMap(([name, text]) => [
    { name: `${name} at the end`, change: (value: string) => value + text },
    ...(isSoak
      ? [
          { name: `${name} inside`, change: (value: string) => value.slice(0, 1) + text + value.slice(1) },
          { name: `${name} alone`, change: () => text },
        ]
      : []),
  ]),
  ...[
    '',
    '-1',
    '0',
    '99999999999',
    ...(isSoak ? ['unlimited', '1e9', '1 m', '__proto__', 'constructor'] : []),
  ].map((text) => ({ name: `"${text}"`, change: () => text })),
];

/** Lines in which a hostile text became a line, a word, a fetch or a file of its own. */
function injected(rendered: Rendered): readonly string[] {
  return linesOf(rendered).flatMap(({ text, shape }) => {
    if (shape.endsWith('HAProxy splits')) return shape;
    if (shape.startsWith('a file')) return text.includes('injected') ? text : [];
    if (!shape.startsWith('haproxy.cfg')) return /^(?:backend )?injected/.test(text) ? text : [];
    if (!/injected|HOME| \} \{ $/.test(text)) return [];
    // In a list of parameters, a further line is a further parameter.
    if (text.trim() === 'set-param backend injected') return [];
    const escapes = haproxyWords(text).some(
      (word) =>
        /^(?:injected|TRUE)$/.test(word) ||
        (!WITHOUT_FORMATS.test(text) && word.replaceAll('%%', '').includes('%[env')),
    );
    return escapes ? text : [];
  });
}

forEachVersion(({ binary, minor }) => {
  test('HAProxy accepts every example', async () => {
    const { dir, render } = await renderer(minor);
    const rendered = await render(objectsOf(examples));
    expect(rendered.plan.events.filter(({ reason }) => /Annotation|Invalid|Closed/.test(reason))).toEqual([]);
    expect(await alerts(binary, dir, rendered)).toBe('');
  });

  test.runIf(isSoak || minor === '3.4')(
    'no value of any annotation leaves its place or breaks the configuration',
    { timeout: 600_000 },
    async () => {
      const { dir, render } = await renderer(minor, { settings: { features: { snippets: false } } });
      for (const { name, change } of changes) {
        const rendered = await render(objectsOf([{ given: {}, model: {} }, ...changed(change)]));
        expect.soft(injected(rendered), name).toEqual([]);
        expect.soft(await alerts(binary, dir, rendered), name).toBe('');
        expect(Buffer.from(rendered.files.read('maps/paths.map')).toString(), name).toContain(
          'i80/e0.test/app/ shop_app_80\n',
        );
      }
    },
  );
});
