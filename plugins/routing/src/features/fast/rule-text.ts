import { perObject } from '@haptic/collections';
import type { FeatureDefinition } from '../definition.ts';
import { MOST_TESTS, type FastRules, type FastTest } from './contract.ts';
import { isLight, schemeHeaders } from './light.ts';

/** The lines of the frontend for the fast rules of all features, each part in the order of the features. */
export interface FastRuleText {
  readonly checks: readonly string[];
  /** The edits of the stages before the proxy headers, and those after. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  readonly responses: readonly string[];
  /** The edits of light routes, but for the proxy headers. */
  readonly light: readonly string[];
  readonly schemeHeaders: readonly string[];
}

function linesOf(
  definitions: readonly FeatureDefinition[],
  pick: (rules: FastRules, name: string) => readonly string[] | undefined,
): readonly string[] {
  return definitions.flatMap(({ name, rules }) =>
    (pick(rules!, name) ?? []).map((line) =>
      line.replace(/\{\{(\w+)\}\}/g, `var(txn.fast),param(${name},|),param($1,^)`),
    ),
  );
}

/** An ACL that holds if the route lacks the value, or the request passes its tests. */
function aclOf(acl: string, value: string, tests: readonly FastTest[]): readonly string[] {
  return [
    `acl ${acl}.applies {{${value}}} -m found`,
    ...tests.flatMap((test, at) => [test].flat().map((one) => `acl ${acl}.${at} ${one}`)),
    `acl ${acl} acl(!${acl}.applies)`,
    `acl ${acl} acl(${tests.map((_, at) => `${acl}.${at}`).join()})`,
  ];
}

/**
 * The checks as `FEATURE.VALUE`, in groups, each under the mark by which a route asks for it. The limit of bodies has a group of its
 * own, since the dialects give it to every route.
 */
export const checkGroups = perObject((definitions: readonly FeatureDefinition[]) => {
  const names = definitions.flatMap(({ name, rules }) =>
    Object.keys(rules!.checks ?? {}).map((value) => `${name}.${value}`),
  );
  const others = names.filter((name) => !name.startsWith('maxBody.'));
  return Map.groupBy(names, (name) =>
    others.includes(name) ? `_checks${Math.floor(others.indexOf(name) / MOST_TESTS)}` : '_body',
  );
});

/** The checks are nested ACLs, because HAProxy cannot jump: a route then skips a whole group by one test. */
export function ruleText(definitions: readonly FeatureDefinition[]): FastRuleText {
  const cut = definitions.findIndex(({ name }) => name === 'proxyHeaders') + 1;
  return {
    checks: [
      ...linesOf(definitions, ({ reads }) => reads),
      ...linesOf(definitions, ({ checks = {} }, name) =>
        Object.entries(checks).flatMap(([value, tests]) => aclOf(`fast.${name}.${value}`, value, tests)),
      ),
      ...[...checkGroups(definitions)].map(
        ([mark, group]) =>
          `http-request unset-var(txn.fast) if { var(txn.fast),param(${mark},|) -m found } !{ acl(fast.${group.join(',fast.')}) }`,
      ),
    ],
    before: linesOf(definitions.slice(0, cut), ({ edits }) => edits),
    after: linesOf(definitions.slice(cut), ({ edits }) => edits),
    responses: linesOf(definitions, ({ responses }) => responses),
    light: linesOf(definitions.slice(cut), ({ edits }, name) => (isLight(name) ? edits : [])),
    schemeHeaders: schemeHeaders(definitions.some(({ name }) => name === 'requestHeaders')),
  };
}
