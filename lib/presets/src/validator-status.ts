import { Refused, didYouMean, type MergedConfig } from '@haptic/core/contract';
import { systemClock } from '@haptic/core/host';
import { socketProblem, validatorsOf } from '@haptic/validator-external';

/**
 * Whether an external validator's socket was reachable, skipped or unreachable (`not judged`). Its verdicts are part of the test results: a
 * validation test fails if the validator refuses the rendered files or does not answer.
 */
export type ValidatorStatus =
  | { readonly name: string; readonly status: 'reachable' | 'skipped' }
  | { readonly name: string; readonly status: 'not judged'; readonly problem: string };

/** The status of all declared validators. @throws Refused if a skipped validator is not declared. */
export async function validatorStatus(
  config: MergedConfig,
  skipped: readonly string[],
): Promise<readonly ValidatorStatus[]> {
  const validators = validatorsOf(config);
  const names = validators.map(({ name }) => name);
  const unknown = skipped.filter((name) => !names.includes(name));
  if (unknown.length > 0) {
    const message = (name: string): string => `no validator "${name}"${didYouMean(name, names)}`;
    throw new Refused(unknown.map((name) => ({ where: '--skip-validator', message: message(name) })));
  }
  return await Promise.all(
    validators.map(async ({ name, socketPath }): Promise<ValidatorStatus> => {
      if (skipped.includes(name)) return { name, status: 'skipped' };
      const problem = await socketProblem(socketPath, systemClock);
      return problem === undefined ? { name, status: 'reachable' } : { name, status: 'not judged', problem };
    }),
  );
}

export function validatorLine(
  validator: ValidatorStatus,
  style: (tone: 'good' | 'warn' | 'bad', text: string) => string,
): string {
  const { name, status } = validator;
  const tone = { reachable: 'good', skipped: 'warn', 'not judged': 'bad' } as const;
  const why =
    validator.status === 'not judged'
      ? `: ${validator.problem}; start it, or leave it out with --skip-validator ${name}`
      : '';
  return `validator ${name}: ${style(tone[status], status)}${why}`;
}
