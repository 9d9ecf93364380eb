import type { MergedConfig, Problem } from '@haptic/core/contract';
import type { NameRegistry } from '../names/registry.ts';
import { readTemplates } from '../sources.ts';
import type { Finding, LintRule, Spot } from './finding.ts';
import { requestRules } from './request-rules.ts';
import { misplacedRules } from './rule-order.ts';
import { unescapedValues, unusedParts } from './uses.ts';

export interface LintProblem extends Problem {
  readonly rule: LintRule;
  /** The library or config with the template. */
  readonly source: string;
}

/**
 * Finds likely mistakes in valid templates. The analysis is static, so it covers all branches and needs no objects.
 *
 * @param skipped Libraries whose own problems are not reported.
 * @throws Refused for errors of syntax
 */
export function lintTemplates(
  config: MergedConfig,
  names: NameRegistry,
  skipped: ReadonlySet<string> = new Set(),
): readonly LintProblem[] {
  const templates = readTemplates(config, names);
  const isOwn = ({ source }: Spot): boolean => !skipped.has(source.owner);
  const findings = [
    ...unescapedValues(templates),
    ...unusedParts(templates),
    ...requestRules(templates).flatMap((rules) => misplacedRules(rules, isOwn)),
  ];
  const problems = findings
    .filter((finding) => isOwn(finding) && !isIgnored(finding))
    .toSorted((a, b) => a.source.name.localeCompare(b.source.name, 'en') || a.offset - b.offset)
    .map(({ rule, source, offset, message }) => ({
      rule,
      source: source.owner,
      ...source.problem(offset, message),
    }));
  // Deduplicate, because a snippet may be included in several sections.
  return [...Map.groupBy(problems, ({ rule, where }) => `${rule} ${where}`).values()].map(
    ([first]) => first!,
  );
}

/** Whether `{# lint-ignore RULE: why #}` stands in the line, or alone in the line before. */
function isIgnored({ source, offset, rule }: Finding): boolean {
  const [own = '', before = ''] = source.text.split('\n', source.place(offset).line).toReversed();
  const comments = (/^\s*\{#.*#\}\s*$/.test(before) ? before + own : own).matchAll(
    /\{#-?\s*lint-ignore ([a-z, -]+)/g,
  );
  return [...comments].some(([, rules]) => rules!.split(/[, ]+/).includes(rule));
}
