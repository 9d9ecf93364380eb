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
    z.strictObject({ kind: z.literal('rewrite'), path: text, last: flag, break: flag }),
    z.strictObject({
      kind: z.literal('headers'),
      request: headerEdits.optional(),
      response: headerEdits.optional(),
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
  encode: (rules) => rules.map(encodedRule),
  extend: (byDefault, own) => [...byDefault, ...own],
  explain: (rules) => some(rules.map(shownRule)),
  doubt: 'one of the rules of the route may answer first',
});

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
  if (action.kind === 'rewrite') return `rewrites the path to ${shown(action.path)}`;
  return shownEdits([...(action.request ?? []), ...(action.response ?? [])]);
}
