import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import type { Rule } from '../../model.ts';
import { rangesText } from '../../networks.ts';
import { headerEdits, redirect } from '../../shared-schemas.ts';
import { flag, line, list, networks, page, regex, status, text, textOf } from '../../value-schemas.ts';
import { shown, shownEdits, some } from '../../wording.ts';

const rule = z.strictObject({
  when: list(
    z.union([
      z.strictObject({ not: flag, text, equals: line }),
      z.strictObject({ not: flag, text, regex }),
      z.strictObject({ not: flag, source: networks }),
    ]),
    16,
  ),
  action: z.discriminatedUnion('kind', [
    z.strictObject({
      kind: z.literal('respond'),
      status,
      body: textOf(page).optional(),
      headers: headerEdits.optional(),
    }),
    z.strictObject({ kind: z.literal('redirect'), ...redirect }),
    z.strictObject({
      kind: z.literal('rewrite'),
      path: text,
      last: flag,
      break: flag,
      next: flag,
      reroute: flag,
    }),
    z.strictObject({ kind: z.enum(['reroute', 'skipAuth']) }),
    z.strictObject({ kind: z.literal('set'), name: z.string().regex(/^\w{1,64}$/), value: text }),
    z.strictObject({
      kind: z.literal('headers'),
      request: headerEdits.optional(),
      response: headerEdits.optional(),
      early: flag,
    }),
  ]),
});

export const rulesFeature = defineFeature({
  name: 'rules',
  doc: 'Conditional answers, redirects, rewrites and headers. A rule that answers with 400 or more is a guard.',
  schema: list(rule, 128),
  guards: (rules) =>
    rules.some(({ action }) => action.kind === 'respond' && action.status >= 400) && 'content',
  stage: 'answer',
  step: 'run_rules',
  needs: ['editsRequest', 'editsResponse'],
  encode: (rules) => [...(needsVariables(rules) ? PROBE : []), ...rules].map(encodedRule),
  extend: (byDefault, own) => [...byDefault, ...own],
  explain: (rules) => some(rules.map(shownRule)),
  doubt: 'one of the rules of the route may answer first',
});

/** Closes the route under an operator's copy of Lua code from release 0.3, which would skip the rules that it does not know. */
const PROBE: readonly Rule[] = [
  { when: [], action: { kind: 'set', name: '_probe', value: '1' } },
  {
    when: [{ text: [{ from: 'variable', name: '_probe' }], equals: '1', not: true }],
    action: { kind: 'respond', status: 503 },
  },
];

/** Whether a rule depends on a variable, or on the path that an earlier rule has made. */
function needsVariables(rules: readonly Rule[]): boolean {
  const chained = rules.findIndex(({ action }) => action.kind === 'rewrite' && action.next);
  return rules.some(({ when, action }, index) => {
    if (action.kind === 'set') return true;
    if (chained !== -1 && index > chained && JSON.stringify(when).includes('"from":"path"')) return true;
    return action.kind === 'rewrite' && JSON.stringify(when).includes('"from":"variable"');
  });
}

function encodedRule({ when, action }: Rule): object {
  return {
    when: when.map((test) => ('source' in test ? { ...test, source: rangesText(test.source) } : test)),
    action,
  };
}

function shownRule({ when, action }: Rule): string {
  const subjects = new Set(when.map((test) => ('source' in test ? '{source}' : shown(test.text))));
  return shownAction(action) + (when.length > 0 ? ` by ${[...subjects].join(' and ')}` : '');
}

function shownAction(action: Rule['action']): string {
  if (action.kind === 'respond') return `answers ${action.status}`;
  if (action.kind === 'redirect') return `redirects to ${shown(action.location)}`;
  if (action.kind === 'rewrite')
    return `rewrites the path to ${shown(action.path)}${action.reroute ? ' and routes it again' : ''}`;
  if (action.kind === 'reroute') return 'routes a new path again';
  if (action.kind === 'set') return `sets the variable ${action.name}`;
  if (action.kind === 'skipAuth') return 'skips the auth service';
  return shownEdits([...(action.request ?? []), ...(action.response ?? [])]);
}
