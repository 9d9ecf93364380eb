import { Refused, type JsonObject, type MergedConfig } from '@haptic/core/contract';
import { isReplaced } from './replaced-snippets.ts';

/** `routing.fastTier` in templates: what runs as rules of HAProxy in place of Lua. */
export interface FastTier {
  /** Wildcard hosts, routes without a host, and common conditions. */
  readonly routes: boolean;
  readonly features: boolean;
}

/** The shipped snippets `frontend-routed-*`. The fast rules and their early exit are written to skip these, also for responses, and no others. */
const SHIPPED = [
  '010-traces',
  '030-forwarded-host',
  '040-rewrites',
  '050-fast',
  '100-features',
  '200-ssl',
  '290-waf',
  '300-features',
  '900-rewrites',
  '950-forwarded-host',
  '960-cache',
  '999-fast-responses',
].map((name) => `frontend-routed-${name}`);

/** The snippets and files whose work the fast rules of features repeat or skip. */
const OF_FEATURES =
  /^(?:frontend$|frontend-routed-|(?:global-|section-)?features|ssl-default-redirect$|base-original-headers$)/;

/**
 * Decides which requests may skip Lua. They also skip the operator's own text, so the tier is off wherever that text would have seen them.
 * @throws Refused
 */
export function fastTier(config: MergedConfig, setting: JsonObject[string] | undefined = false): FastTier {
  if (typeof setting !== 'boolean')
    throw new Refused([{ where: 'settings.fastTier', message: 'expected true or false' }]);
  const hasOwnRoutedRules = Object.keys(config.templateSnippets).some(
    (name) => name.startsWith('frontend-routed-') && !SHIPPED.includes(name),
  );
  // The fast rules set neither variable.
  const readsVariables = Object.entries(config.templateSnippets).some(
    ([name, { internal, template }]) =>
      !internal && !OF_FEATURES.test(name) && /txn\.(?:flags|target)\b/.test(template),
  );
  const isOn = setting && !hasOwnRoutedRules;
  const names = config.overrides.map(({ name }) => name);
  const replaces = (pattern: RegExp): boolean =>
    isReplaced(config, ...names.filter((name) => pattern.test(name)));
  return {
    routes: isOn && !replaces(/^(?:router\.lua$|route-maps$|frontend-routed-)/),
    features: isOn && !readsVariables && !replaces(OF_FEATURES),
  };
}
