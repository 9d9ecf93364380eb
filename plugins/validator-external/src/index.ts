import { API_VERSION, definePlugin } from '@haptic/core/contract';
import { ExternalValidators } from './external-validators.ts';
import {
  options,
  LONGEST_TIMEOUT_MS,
  VALIDATORS_KEY,
  validatorsOf,
  validatorsSchema,
  type Validator,
} from './validators.ts';
import { socketProblem } from './socket-problem.ts';

export { socketProblem } from './socket-problem.ts';
export { validatorsOf, validatorsSchema, type Validator } from './validators.ts';

/** Twice the longest timeout, because a request may first wait in the queue for another one. */
const DEADLINE_MS = 2 * LONGEST_TIMEOUT_MS + 5_000;

/** The `external` validator. Asks all validators of the configuration by protocol version 1. */
export default definePlugin({
  name: 'validator-external',
  apiVersion: API_VERSION,
  validator: 'external',
  config: { key: VALIDATORS_KEY, schema: validatorsSchema },
  options,
  setup({ name, hooks, clock, log, meter, health, onDispose }, { skip }) {
    const external = new ExternalValidators({ clock, log, meter });
    onDispose(() => external.close());
    let serving: readonly Validator[] = [];
    hooks.configAccepted.tap(name, (config) => {
      serving = validatorsOf(config);
      external.measureOnly(serving.map((validator) => validator.name));
    });
    health('validators', async () => {
      const problems = serving.map(async ({ name, socketPath }) => {
        const problem = await socketProblem(socketPath, clock);
        return problem === undefined ? [] : [`${name}: ${problem}`];
      });
      return (await Promise.all(problems)).flat().join('; ') || undefined;
    });
    hooks.validate.tapPromise(
      { name, deadlineMs: DEADLINE_MS },
      async (candidate, findings, { signal, caller }) => {
        const skipped = caller === 'validate' ? skip : [];
        const validators = validatorsOf(candidate.config).filter(({ name }) => !skipped.includes(name));
        await external.validate(validators, candidate, findings, signal);
      },
    );
  },
});
