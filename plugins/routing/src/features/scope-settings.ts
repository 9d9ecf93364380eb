import { isJsonObject, Refused, type JsonObject, type MergedConfig } from '@haptic/core/contract';
import { hasText, isIncluded } from '../templates/replaced-snippets.ts';
import type { Features, Scope } from './model.ts';
import { featuresProblem, registeredFeatures } from './registry.ts';

/** The text by which each snippet or file shows that it can run enforced features. Copies from release 0.3 lack it. */
const SUPPORT = { 'features-http.lua': 'function F.run_rules' };
const SUPPORT_OF_LIMITS = {
  'features-access.lua': 'first_bucket',
  'frontend-routed-300-features': 'features-enforced-buckets',
  'section-features-access': 'gpt(6)',
};

/** Why the libraries, as the operator has changed them, cannot run these enforced features. */
export function enforcementObstacle(config: MergedConfig, { limits }: Features): string | undefined {
  if (!isIncluded(config, 'frontend-routed-')) return 'the frontend does not include "frontend-routed-*"';
  const lacking = Object.entries({ ...SUPPORT, ...(limits && SUPPORT_OF_LIMITS) }).find(
    ([name, text]) => !hasText(config, name, text),
  );
  return lacking && `the replaced "${lacking[0]}" cannot run enforced features; copy it from this release`;
}

/** The scope of `settings.features.enforced` and `defaults`, or undefined if both are empty. @throws Refused */
export function operatorsScope(config: MergedConfig, settings: JsonObject): Scope | undefined {
  // Without the library `features`, `settings.features` may belong to an operator's templates.
  const all = Object.hasOwn(config.templateSnippets, 'features-stage') && settings['features'];
  if (!isJsonObject(all)) return undefined;
  const [enforced, defaults] = [read('enforced', all['enforced']), read('defaults', all['defaults'])];
  const obstacle = enforced && enforcementObstacle(config, enforced);
  if (obstacle !== undefined) throw refusal('enforced', obstacle);
  return (enforced ?? defaults) && { enforced, defaults };
}

function read(name: string, setting: unknown): Features | undefined {
  if (setting === undefined || setting === null) return undefined;
  if (!isJsonObject(setting))
    throw refusal(name, 'expected features by name, such as { allow: [10.0.0.0/8] }');
  if (Object.keys(setting).length === 0) return undefined;
  const problem = featuresProblem(setting);
  if (problem !== undefined) throw refusal(name, problem);
  const features: Features = structuredClone(setting);
  for (const [{ calls }, value] of registeredFeatures().entriesOf(features))
    for (const { to } of calls?.(value) ?? []) if ('url' in to) Object.assign(to, { byOperator: true });
  return features;
}

function refusal(name: string, message: string): Refused {
  return new Refused([{ where: `settings.features.${name}`, message }]);
}
