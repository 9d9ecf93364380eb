import { expect, test } from 'vitest';
import { templateConfig, type TemplateSet } from '../../testing/templates.ts';
import { createNames } from '../names/registry.ts';
import { lintTemplates } from './lint.ts';

const ALLOW = 'http-request allow if office\n';
const DENY = 'http-request deny if bad\n';
const OTHER = 'http-request set-var(txn.a) path\n';
const macro = (name: string, body = ''): string => `{% macro ${name}() %}${body}{% endmacro %}\n`;
const snippet = (a: string, more = {}): TemplateSet => ({
  body: '{% include "a*" %}',
  snippets: { a, ...more },
});

test.each<[string, TemplateSet, readonly string[]]>([
  ['escaped values', snippet('a {{ "raw" }} {{ x.raw | word }} | raw'), []],
  [
    'raw and expr in any branch',
    snippet('{% if x %}\n{{ x | raw }}\n{% else %}\na {{ x | expr | q }}\n{% endif %}'),
    ['raw a:2', 'expr a:4'],
  ],
  ['raw in a resource', { resources: { r: 'a: {{ x | raw }}' } }, ['raw k8sResources/r:1']],
  [
    'a comment accepts one line',
    snippet(
      '{# lint-ignore raw: mine #}\n{{ x | raw }}\n{{ x | raw }}{# lint-ignore expr, raw #}\n{{ x | raw }}',
    ),
    ['raw a:4'],
  ],
  ['a comment accepts one rule', snippet('{# lint-ignore expr: not raw #}\n{{ x | raw }}'), ['raw a:2']],
  [
    'snippets that only unused ones include',
    snippet('', { b: '{% include "c" %}', c: '' }),
    ['unused-snippet b:1', 'unused-snippet c:1'],
  ],
  ['macros that only call themselves', snippet(macro('f', '{{ f() }}')), ['unused-macro a:1']],
  [
    'imported macros',
    snippet('{% import "m" %}{{ f() }}', { m: macro('f', '{{ g() }}') + macro('g') + macro('h') }),
    ['unused-macro m:3'],
  ],
  ['deny before allow', snippet(DENY + ALLOW), []],
  ['a list of exceptions', snippet(ALLOW + ALLOW + DENY + DENY), []],
  ['deny far behind allow', snippet(ALLOW + OTHER + DENY), ['late-rule a:3']],
  ['deny in a later snippet', snippet(ALLOW, { a2: DENY }), ['late-rule a2:1']],
  ['deny in a macro', snippet(`${macro('f', `\n${DENY}`)}${ALLOW}${OTHER}{{ f() }}`), ['late-rule a:2']],
  ['deny behind an answer for all', snippet(`http-request return status 200\n${DENY}`), ['late-rule a:2']],
  ['deny behind an answer for some', snippet(`http-request return status {{ x }} if y\n${DENY}`), []],
  ['deny in another branch', snippet(`{% if x %}\n${ALLOW}${OTHER}{% else %}\n${DENY}{% endif %}`), []],
  [
    'deny in another section',
    { main: [ALLOW + OTHER, DENY].map((text) => `{% section x %}\n${text}{% endsection %}\n`).join('') },
    [],
  ],
  ['deny in another proxy of one section', snippet(`${ALLOW}${OTHER}backend b\n${DENY}`), []],
  ['deny in a comment', snippet(`${ALLOW}${OTHER}# ${DENY}{#\n${DENY}#}`), []],
  [
    'a variable that is set later',
    snippet(`http-request deny if { var(txn.a) -m found }\n${OTHER}`),
    ['unset-variable a:1'],
  ],
  [
    'a variable that is set before',
    snippet(`${OTHER}http-request deny if { var(txn.a) -m found }\n${OTHER}`),
    [],
  ],
])('%s', (_title, set, wanted) => {
  const problems = lintTemplates(templateConfig(set), createNames(String));
  expect(problems.map(({ rule, where }) => `${rule} ${where.replace(/:\d+$/, '')}`)).toEqual(wanted);
});
