import type { Finding, Spot } from './finding.ts';
import type { RequestRule } from './request-rules.ts';

const PROTECTING: ReadonlySet<string> = new Set(['auth', 'deny', 'reject', 'silent-drop', 'tarpit']);
/** Actions that serve a request and end the rules of their section. */
const FINAL: ReadonlySet<string> = new Set(['allow', 'redirect', 'return', 'use-service']);

/** Finds access rules in a section that are ineffective because of their position. */
export function misplacedRules(
  rules: readonly RequestRule[],
  isOwn: (spot: Spot) => boolean,
): readonly Finding[] {
  const exits = [...rules.entries()].filter(([, { action }]) => FINAL.has(action));
  const firstSet = new Map([...rules.entries()].toReversed().map(([at, rule]) => [variableSetBy(rule), at]));
  return rules.flatMap((rule, at) => {
    if (!protects(rule)) return [];
    const [, exit] =
      exits.find(([from, other]) => from < at && (isOwn(rule) || isOwn(other)) && skips(rules, from, at)) ??
      [];
    const read = [...rule.rest.matchAll(/\bvar\(([\w.]+)/g)].map(([, name]) => name!);
    const unset = read.filter((name) => (firstSet.get(name) ?? 0) > at);
    return [
      ...(exit === undefined ? [] : [isOwn(rule) ? lateRule(rule, exit) : earlyAllow(exit, rule)]),
      ...unset.map((name) => unsetVariable(rule, name, rules[firstSet.get(name)!]!)),
    ];
  });
}

function protects({ action, rest }: RequestRule): boolean {
  return PROTECTING.has(action) || (action === 'return' && /\bstatus (?:401|403|429)\b/.test(rest));
}

function variableSetBy({ action, rest }: RequestRule): string | undefined {
  return action.startsWith('set-var') ? /^\(([\w.]+)/.exec(rest)?.[1] : undefined;
}

/** Whether the rule at `from` ends rule processing for requests that the rule at `to` was probably meant to check. */
function skips(rules: readonly RequestRule[], from: number, to: number): boolean {
  const [exit, rule] = [rules[from]!, rules[to]!];
  const branches = [...exit.branches];
  if (branches.some(([tag, body]) => (rule.branches.get(tag) ?? body) !== body)) return false;
  const isCertain = !/\s(?:if|unless)\s/.test(exit.rest) && branches.every(([tag]) => rule.branches.has(tag));
  if (isCertain || exit.action !== 'allow') return isCertain;
  // Consecutive "allow" and "deny" rules in one snippet are a deliberate list of exceptions, so do not report them.
  return rules
    .slice(from, to)
    .some((other) => other.source !== rule.source || !(other.action === 'allow' || protects(other)));
}

function placeOf({ source, offset }: Spot): string {
  return `${source.name}:${source.place(offset).line}`;
}

function lateRule(rule: RequestRule, exit: RequestRule): Finding {
  const message = `this "${rule.action}" does not see requests that leave by "${exit.action}" in ${placeOf(exit)}; move it before that rule`;
  return { ...rule, rule: 'late-rule', message };
}

function earlyAllow(exit: RequestRule, rule: RequestRule): Finding {
  const message = `this "${exit.action}" skips all later rules of its section, such as "${rule.action}" in ${placeOf(rule)}; write exceptions as "deny … unless"`;
  return { ...exit, rule: 'early-allow', message };
}

function unsetVariable(rule: RequestRule, name: string, setter: Spot): Finding {
  const message = `this "${rule.action}" reads ${name} before ${placeOf(setter)} sets it; move it behind that rule, or into the backends`;
  return { ...rule, rule: 'unset-variable', message };
}
