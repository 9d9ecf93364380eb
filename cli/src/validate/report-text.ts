import type { AssertionResult, TestReport, TestResult } from '@haptic/core/validation-tests';
import type { Style, Tone } from '../terminal.ts';

const tones: Readonly<Record<TestResult['status'], Tone>> = {
  passed: 'good',
  failed: 'bad',
  skipped: 'warn',
  unjudged: 'warn',
};

/** The label of each status. */
const words: Readonly<Record<TestResult['status'], string>> = {
  passed: 'passed',
  failed: 'failed',
  skipped: 'skipped',
  unjudged: 'not judged',
};

function claim({ type, target, description }: AssertionResult): string {
  return description ?? [type, target].filter(Boolean).join(' ');
}

/** Why an assertion failed or was skipped. */
export function problemOf({ failure, unjudged }: AssertionResult): string | undefined {
  return failure ?? (unjudged === undefined ? undefined : `not judged: ${unjudged}`);
}

/** Lists assertions that have the same message together, and prints the message once below them. */
export function problemLines(assertions: readonly AssertionResult[]): readonly string[] {
  const byProblem = Map.groupBy(
    assertions.filter((assertion) => problemOf(assertion) !== undefined),
    (assertion) => problemOf(assertion)!,
  );
  return [...byProblem].flatMap(([text, those]) => [
    ...those.map((assertion) => `  ${claim(assertion)}`),
    text.replaceAll(/^/gm, '    '),
  ]);
}

function testLines(
  { name, source, status, reason, assertions, notes = [] }: TestResult,
  style: Style,
): string[] {
  const head = `${style(tones[status], words[status])} ${name} (${source})`;
  return [
    reason === undefined ? head : `${head}: ${reason}`,
    ...problemLines(assertions),
    ...notes.map((note) => `  note: ${note.replaceAll('\n', '\n    ')}`),
  ];
}

function summary(failed: number, unjudged: number): string {
  if (failed > 0) return 'the configuration fails its tests';
  return unjudged > 0 ? 'the configuration could not be judged as a whole' : 'the configuration is valid';
}

/** A line for each test, followed by its failures, and a summary. */
export function reportLines(
  { tests, passed, failed, skipped, unjudged, durationMs }: TestReport,
  style: Style,
): string[] {
  const counts = [`${passed} passed`, `${failed} failed`, `${skipped} skipped`];
  if (unjudged > 0) counts.push(`${unjudged} not judged`);
  return [
    ...tests.flatMap((test) => testLines(test, style)),
    `${summary(failed, unjudged)}; tests: ${counts.join(', ')} (${Math.round(durationMs)} ms)`,
  ];
}
