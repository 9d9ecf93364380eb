import { perObject } from '@haptic/collections';
import { isOverridden, textInForce, type MergedConfig } from '@haptic/core/contract';

// Operators may override library snippets, often with a copy from an older release. These functions detect which
// features such overrides break.

/** Whether the operator replaces one of these snippets or files of the libraries. The main template is "haproxyConfig". */
export function isReplaced(config: MergedConfig, ...names: readonly string[]): boolean {
  return names.some((name) => isOverridden(config, name));
}

/** Whether the snippet or file in force, be it the library's or a copy, has this text. */
export function hasText(config: MergedConfig, name: string, text: string): boolean {
  return textInForce(config, name)?.includes(text) === true;
}

/** Whether router.lua is a copy from the first release, without the converters `lookup` and `below`. */
export function hasFirstRouter(config: MergedConfig): boolean {
  return (
    isReplaced(config, 'router.lua') &&
    !/["'](?:lookup|below)["']/.test(textInForce(config, 'router.lua') ?? '')
  );
}

/** Whether a template includes snippets that begin with the prefix. */
export function isIncluded({ haproxyConfig, templateSnippets }: MergedConfig, prefix: string): boolean {
  const tag = new RegExp(`include\\s+["']${prefix}`);
  return [haproxyConfig, ...Object.values(templateSnippets)].some(({ template }) => tag.test(template));
}

/** Whether the section `global` takes the snippets `global-*`. An operator's own may not. */
export const extendsGlobal = perObject((config: MergedConfig): boolean => isIncluded(config, 'global-\\*'));

const OWN_PROFILE = /^profile-(?!(?:base-body-limit|000-features|features|features-timeouts)$)/;
const RULE = /\b(?:(?:http|tcp)-request|use-server|redirect|stick)\s/;
/** Matches template tags that pull in other text, which could contain further HAProxy rules. */
const OTHER_TEXT = /\b(?:include|import|raw)\b/;

/**
 * Whether operators have added rules to all backends. Such rules may read the client's connection, which is unavailable if
 * HAProxy proxies the request to itself to limit the body size.
 */
export function hasOwnProfileRules({ templateSnippets }: MergedConfig): boolean {
  return Object.entries(templateSnippets).some(([name, { template }]) =>
    OWN_PROFILE.test(name)
      ? RULE.test(template) || OTHER_TEXT.test(template)
      : name === 'backends' && RULE.test(template),
  );
}

const RESPONSE_RULE_BY_REQUEST =
  /^[ \t]*http-(?:after-)?response\s.*(?:%|\s(?:if|unless)\s|\slua\.)|^[ \t]*filter\s+(?!comp)/m;

/** The first of the operator's snippets for backends that may treat one client differently from another. */
export function profileRulesForClients(config: MergedConfig): string | undefined {
  return Object.entries(config.templateSnippets).find(([name, { template }]) => {
    const hasRules = RULE.test(template) || RESPONSE_RULE_BY_REQUEST.test(template);
    if (OWN_PROFILE.test(name)) return hasRules || OTHER_TEXT.test(template);
    return hasRules && /^(?:profile-|backends$)/.test(name) && isReplaced(config, name);
  })?.[0];
}

/** Whether backends can compress without a filter of their own. HAProxy refuses that beside other filters, and two such filters in a frontend. */
export function canShareCompression(config: MergedConfig): boolean {
  const conflicts = ([name, { template, internal }]: [
    string,
    MergedConfig['haproxyConfig'] & { internal?: boolean },
  ]) =>
    OWN_PROFILE.test(name) || name === 'backends'
      ? /^[ \t]*(?:filter|compression)\s/m.test(template) ||
        (name !== 'backends' && OTHER_TEXT.test(template))
      : !internal && name !== 'profile-features' && /^[ \t]*(?:filter\s+comp|compression\s)/m.test(template);
  return (
    isIncluded(config, 'frontend-before-') &&
    hasText(config, 'profile-features', 'sharesCompression') &&
    hasText(config, 'section-features-internal', 'features-compression-filter') &&
    !Object.entries({ ...config.templateSnippets, haproxyConfig: config.haproxyConfig }).some(conflicts)
  );
}

/** Whether operators set error pages by directives, which the lines for `settings.errorPages` would override. */
export function hasOwnErrorFiles({ templateSnippets }: MergedConfig): boolean {
  return Object.entries(templateSnippets).some(
    ([name, { template }]) =>
      !/^base-error-(?:pages|lines)(?:--base)?$/.test(name) &&
      /^[ \t]*(?:errorfile|errorloc|http-error)/m.test(template),
  );
}

/** Whether operators size HAProxy's buffers by a directive. A larger reserve in them would then leave less room for headers. */
export function hasOwnBufferSize({ haproxyConfig, templateSnippets }: MergedConfig): boolean {
  return Object.entries({ ...templateSnippets, haproxyConfig }).some(
    ([name, { template }]) =>
      name !== 'base-header-limits' && /tune\.(?:bufsize|maxrewrite)\s/.test(template),
  );
}

/** The size of HAProxy's buffers if the operator's text decides it, else 0. A size that is no plain number counts as HAProxy's default. */
export function ownBufferBytes(config: MergedConfig): number {
  const line = Object.entries({ ...config.templateSnippets, haproxyConfig: config.haproxyConfig })
    .flatMap(([name, { template }]) => (name === 'base-header-limits' ? [] : template.split('\n')))
    .findLast((one) => /^\s*tune\.bufsize\s/.test(one));
  if (line === undefined && isIncluded(config, 'base-header-limits')) return 0;
  const [, size = 16_384, kilo] = /bufsize\s+(\d+)(k)?\b/i.exec(line ?? '') ?? [];
  return Number(size) * (kilo ? 1024 : 1);
}

const CONNECTION_RULE = /^[ \t]*tcp-request\s+connection\s+(?:reject|silent-drop|track-sc)/m;

/**
 * Why the operator's snippets rule out TLS passthrough, or undefined. Passthrough for one host moves the TLS ports of all hosts to a
 * separate TCP frontend, which would bypass the operator's `bind` options and connection rules.
 */
export function passthroughObstacle({ templateSnippets: snippets }: MergedConfig): string | undefined {
  if (snippets['frontend-bind-ssl']?.template.includes('passesThrough') === false)
    return 'the replaced snippet "frontend-bind-ssl" does not support passthrough';
  if (snippets['ssl-bind-options']?.template.includes('accept-proxy') === true)
    return 'passthrough needs settings.proxyProtocol in place of accept-proxy in "ssl-bind-options"';
  const names = Object.keys(snippets);
  if (names.some((name) => name.startsWith('ssl-passthrough-'))) return undefined;
  const guard = names.find((name) => CONNECTION_RULE.test(snippets[name]!.template));
  return (
    guard && `passthrough needs the connection rules of "${guard}" in a snippet "ssl-passthrough-*", too`
  );
}
