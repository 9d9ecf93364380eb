import type { TestReport, TestResult } from '@haptic/core/validation-tests';
import type { ValidatorStatus } from '@haptic/presets/validator-status';
import xml, { type XMLElement } from 'xmlbuilder';
import { problemLines } from './report-text.ts';

type CaseProblem = {
  readonly kind: 'failure' | 'error' | 'skipped';
  readonly message: string;
  readonly text: string;
};

interface Case {
  readonly name: string;
  readonly seconds: number;
  readonly outcome?: CaseProblem;
}

interface Suite {
  readonly name: string;
  readonly cases: readonly Case[];
}

function outcomeOf({ status, reason, assertions }: TestResult, allowSkip: boolean): CaseProblem | undefined {
  const lines = [...(reason === undefined ? [] : [reason]), ...problemLines(assertions)].join('\n');
  const first = reason ?? assertions.find(({ failure }) => failure !== undefined)?.failure;
  switch (status) {
    case 'passed':
      return undefined;
    case 'skipped':
      return { kind: 'skipped', message: reason ?? '', text: '' };
    case 'unjudged':
      return { kind: allowSkip ? 'skipped' : 'error', message: 'not judged', text: lines };
    case 'failed':
      return { kind: 'failure', message: first?.split('\n')[0] ?? 'it failed', text: lines };
  }
}

function validatorCase(validator: ValidatorStatus): Case {
  const base = { name: validator.name, seconds: 0 };
  if (validator.status === 'not judged')
    return { ...base, outcome: { kind: 'error', message: 'not judged', text: validator.problem } };
  return validator.status === 'reachable'
    ? base
    : { ...base, outcome: { kind: 'skipped', message: 'left out as asked', text: '' } };
}

function suitesOf(report: TestReport, validators: readonly ValidatorStatus[], allowSkip: boolean): Suite[] {
  const bySource = Map.groupBy(report.tests, ({ source }) => source);
  const suites = [...bySource].map(([name, tests]) => ({
    name,
    cases: tests.map((test) => {
      const outcome = outcomeOf(test, allowSkip);
      return { name: test.name, seconds: test.durationMs / 1000, ...(outcome && { outcome }) };
    }),
  }));
  return validators.length === 0
    ? suites
    : [...suites, { name: 'external validators', cases: validators.map(validatorCase) }];
}

function totals(cases: readonly Case[], seconds: number): Readonly<Record<string, string | number>> {
  const count = (kind: CaseProblem['kind']): number =>
    cases.filter(({ outcome }) => outcome?.kind === kind).length;
  return {
    tests: cases.length,
    failures: count('failure'),
    errors: count('error'),
    skipped: count('skipped'),
    time: seconds.toFixed(3),
  };
}

function addSuite(root: XMLElement, { name: classname, cases }: Suite): void {
  const total = cases.reduce((sum, each) => sum + each.seconds, 0);
  const suite = root.element('testsuite', { name: classname, ...totals(cases, total) });
  for (const { name, seconds, outcome } of cases) {
    const element = suite.element('testcase', { name, classname, time: seconds.toFixed(3) });
    if (outcome === undefined) continue;
    const { kind, message, text } = outcome;
    const problem = element.element(kind, { message, ...(kind !== 'skipped' && { type: kind }) });
    if (text !== '') problem.text(text);
  }
}

/** The report in JUnit's XML: a suite for each library or config with tests, and one for external validators. */
export function junitReport(
  report: TestReport,
  validators: readonly ValidatorStatus[],
  allowSkip: boolean,
): string {
  const suites = suitesOf(report, validators, allowSkip);
  const all = suites.flatMap(({ cases }) => cases);
  const root = xml.create('testsuites', { encoding: 'UTF-8', invalidCharReplacement: '\uFFFD' });
  root.attribute({ name: 'haptic validate', ...totals(all, report.durationMs / 1000) });
  for (const suite of suites) addSuite(root, suite);
  return root.end({ pretty: true });
}
