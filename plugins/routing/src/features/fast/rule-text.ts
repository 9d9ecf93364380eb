import { perObject } from '@haptic/collections';
import { MOST_TESTS, type FastFeature, type FastRules } from './contract.ts';
import { leavesEarly } from './exit.ts';

/** The lines of the frontend for the fast rules of all features, each part in the order of the features. */
export interface FastRuleText {
  readonly checks: readonly string[];
  /** The edits of the stages before the proxy headers, and those after. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  readonly responses: readonly string[];
  /** For the early exit. Its checks only define ACLs: `exit._body`, and `exit.checked` for all other groups. */
  readonly exitChecks: readonly string[];
  /** Its edits, but for the proxy headers. */
  readonly exitEdits: readonly string[];
}

function linesOf(
  features: readonly FastFeature[],
  pick: (rules: FastRules, name: string) => readonly string[] | undefined,
): readonly string[] {
  return features.flatMap(({ name, rules }) =>
    (pick(rules, name) ?? []).map((line) =>
      line.replace(/\{\{(\w+)\}\}/g, `var(txn.fast),param(${name},|),param($1,^)`),
    ),
  );
}

/** A check as `FEATURE.VALUE`. A route asks for it by this bit in the value of this mark. */
interface Check {
  readonly feature: FastFeature;
  readonly name: string;
  readonly mark: string;
  readonly bit: number;
}

/** The ACL of a group has one more member, which stores the bits. */
const GROUP = MOST_TESTS - 1;

/** The checks, in groups of one mark. The limit of bodies has a group of its own, since the dialects give it to every route. */
export const checksOf = perObject((features: readonly FastFeature[]): readonly Check[] => {
  let others = 0;
  return features.flatMap((feature) =>
    Object.keys(feature.rules.checks ?? {}).map((value, index) => {
      const at = feature.name === 'maxBody' ? index : others++;
      const mark = feature.name === 'maxBody' ? '_body' : `_checks${Math.floor(at / GROUP)}`;
      return { feature, name: `${feature.name}.${value}`, mark, bit: 1 << (at % GROUP) };
    }),
  );
});

/** The reads, and for each check an ACL that holds if the route does not ask for it, or the request passes its tests. */
function aclsOf(prefix: string, features: readonly FastFeature[], all: readonly Check[]): readonly string[] {
  return [
    ...linesOf(features, ({ reads }) => reads),
    ...linesOf(features, ({ checks = {} }, feature) =>
      Object.entries(checks).flatMap(([value, tests]) => {
        const { name, bit } = all.find((one) => one.name === `${feature}.${value}`)!;
        const acl = `${prefix}.${name}`;
        return [
          ...tests.flatMap((test, at) => [test].flat().map((one) => `acl ${acl}.${at} ${one}`)),
          `acl ${acl} var(txn.fast_asks),and(${bit}) eq 0`,
          `acl ${acl} acl(${tests.map((_, at) => `${acl}.${at}`).join()})`,
        ];
      }),
    ),
  ];
}

/**
 * For each group, the tests whether the route asks for it, and whether the request passes it. Only the second one stores the bits, so
 * that a variable without room fails the request's checks and does not skip them.
 */
function groupsOf(prefix: string, checks: readonly Check[]) {
  return [...Map.groupBy(checks, ({ mark }) => mark)].map(([mark, group]) => ({
    mark,
    asks: `var(txn.fast),param(${mark},|) -m found`,
    bits: `acl ${prefix}.${mark}.bits var(txn.fast),param(${mark},|),set-var(txn.fast_asks) -m found`,
    passes: `acl(${prefix}.${mark}.bits,${group.map(({ name }) => `${prefix}.${name}`).join()})`,
  }));
}

function exitChecks(features: readonly FastFeature[], all: readonly Check[]): readonly string[] {
  const groups = groupsOf(
    'exit',
    all.filter(({ feature }) => features.includes(feature)),
  );
  return [
    ...aclsOf('exit', features, all),
    ...groups.flatMap(({ mark, asks, bits, passes }) => [
      bits,
      `acl exit.${mark}.asked ${asks}`,
      `acl exit.${mark} acl(!exit.${mark}.asked)`,
      `acl exit.${mark} ${passes}`,
    ]),
    `acl exit.checked acl(${groups.flatMap(({ mark }) => (mark === '_body' ? [] : `exit.${mark}`)).join()})`,
  ];
}

/** The checks are nested ACLs, because HAProxy cannot jump: a route then skips a whole group by one test. */
export function ruleText(features: readonly FastFeature[]): FastRuleText {
  const cut = features.findIndex(({ name }) => name === 'proxyHeaders') + 1;
  const [checks, early] = [checksOf(features), features.filter(leavesEarly)];
  return {
    checks: [
      ...aclsOf('fast', features, checks),
      ...groupsOf('fast', checks).flatMap(({ asks, bits, passes }) => [
        bits,
        `http-request unset-var(txn.fast) if { ${asks} } !{ ${passes} }`,
      ]),
    ],
    before: linesOf(features.slice(0, cut), ({ edits }) => edits),
    after: linesOf(features.slice(cut), ({ edits }) => edits),
    responses: linesOf(features, ({ responses }) => responses),
    exitChecks: exitChecks(early, checks),
    exitEdits: linesOf(early, ({ edits }, name) => (name === 'proxyHeaders' ? [] : edits)),
  };
}
