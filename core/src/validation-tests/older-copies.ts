import type { MergedConfig, Needs, ValidationTest } from '../contract/config.ts';
import { textInForce, unmetNeeds } from '../contract/overrides.ts';
import type { AssertionResult } from './outcome.ts';

/** Why the operator's overrides keep an assertion with these needs from holding, or undefined. */
function excuseOf(config: MergedConfig, test: ValidationTest, needs: Needs): string | undefined {
  const [unmet] = unmetNeeds(config, needs);
  if (unmet !== undefined) return `the copy of "${unmet.name}" lacks \`${unmet.mark}\``;
  // A declaration may give a default to all objects, or a meaning to the annotations of a dialect.
  const redeclared = config.overrides.find(({ kind }) => kind === 'annotations');
  const isAnnotated = Object.values(test.fixtures).some((objects) =>
    objects.some(({ metadata }) => metadata.annotations),
  );
  const applies = redeclared !== undefined && isAnnotated && Object.values(needs).some((mark) => mark !== '');
  return applies ? `the annotation ${redeclared.name} is declared anew` : undefined;
}

/** Turns the failures of assertions into notes where only a newer text of a replaced snippet or file can pass them. */
export function excuseOlderCopies(
  config: MergedConfig,
  test: ValidationTest,
  results: readonly AssertionResult[],
): { readonly assertions: readonly AssertionResult[]; readonly notes: readonly string[] } {
  const notes = new Set<string>();
  const assertions = results.map((result, index) => {
    const { failure, ...passed } = result;
    if (failure === undefined) return result;
    const { needs: own, description = test.description } = test.assertions[index]!;
    const needs = { ...test.needs, ...own };
    // The snippet belongs to a library that is not in use.
    if (Object.entries(needs).some(([name, mark]) => mark === '' && textInForce(config, name) === undefined))
      return passed;
    const excuse = excuseOf(config, test, needs);
    if (excuse === undefined) return result;
    notes.add(`${excuse}, so this does not hold: ${description ?? failure}`);
    return passed;
  });
  return { assertions, notes: [...notes] };
}
