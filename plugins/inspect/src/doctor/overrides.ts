import { unmetNeeds, type MergedConfig, type Override } from '@haptic/core/contract';
import { unitlessTimes } from '@haptic/routing';
import type { Diagnosis } from './diagnosis.ts';

/** What the tests of the libraries promise only with a newer text of this snippet or file. */
function promisesMissed(config: MergedConfig, name: string): readonly string[] {
  const missed = Object.entries(config.validationTests).flatMap(([title, test]) =>
    test.assertions.flatMap(({ needs, description }) => {
      const isMissed = unmetNeeds(config, { ...test.needs, ...needs }).some((one) => one.name === name);
      return isMissed ? [description ?? test.description ?? `test ${title}`] : [];
    }),
  );
  return [...new Set(missed)];
}

function ofOverride(config: MergedConfig, { kind, name, of, lacks = [] }: Override): readonly Diagnosis[] {
  const missed = promisesMissed(config, name);
  const parts = [
    ...(lacks.length > 0 ? [`unlike the library's text, it does not use ${lacks.join(', ')}`] : []),
    ...(missed.length > 0 ? [`with it, this may not hold: ${missed.join(' ')}`] : []),
  ];
  if (parts.length === 0) return [];
  return [
    {
      severity: missed.length > 0 ? 'warning' : 'note',
      reason: 'OverrideOutdated',
      subject: `${kind} ${name}`,
      message: parts.join('; '),
      next: `make your change again in the present text of the library ${of}, or move it to an extension point`,
    },
  ];
}

/** What the operator's copies, names and settings from earlier releases lack. */
export function* ofOverrides(config: MergedConfig): Generator<Diagnosis> {
  for (const override of config.overrides) yield* ofOverride(config, override);
  for (const { kind, name, of, to, renamed, digest } of config.yielded ?? []) {
    yield {
      severity: 'note',
      reason: 'NameShared',
      subject: `${kind} ${name}`,
      message: `the entry of ${to} does not replace that of the library ${of}, which is in force as "${renamed}"`,
      next: `rename yours. To replace the library's, put it into the config${digest === undefined ? '' : ` with replaces: "${digest}"`}`,
    };
  }
  for (const { setting, message } of unitlessTimes(config.settings))
    yield { severity: 'warning', reason: 'TimeWithoutUnit', subject: setting, message, next: 'add the unit' };
}
