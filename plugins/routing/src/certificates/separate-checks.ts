import type { MergedConfig } from '@haptic/core/contract';
import { isIncluded, isReplaced, passthroughObstacle } from '../templates/replaced-snippets.ts';

/** The snippets that together keep session tickets away from hosts that check clients. */
const SNIPPETS = [
  'frontend-bind-ssl',
  'global-ssl',
  'section-defaults-ssl',
  'section-ssl-passthrough',
  'ssl-bind-options',
  'ssl-client-check',
  'ssl-http3',
];
const OWN_LISTENER = /include\s+["']ssl-bind-options|^[ \t]*bind\s.*\sssl\s/m;

/**
 * Whether the templates can give the hosts that check clients listeners of their own. With a replaced snippet or a TLS listener of the
 * operator, a ticket could reach a check, so no session is resumed at all.
 */
export function canSeparateChecks(config: MergedConfig): boolean {
  const hasOwnListener = Object.entries(config.templateSnippets).some(
    ([name, { template }]) => !SNIPPETS.includes(name) && OWN_LISTENER.test(template),
  );
  return (
    !hasOwnListener &&
    !isReplaced(config, 'haproxyConfig', ...SNIPPETS) &&
    isIncluded(config, 'section-') &&
    passthroughObstacle(config) === undefined
  );
}

/** Whether the operator sets the connections of the whole process, in place of the default of its container. */
export function hasOwnMaxconn({ haproxyConfig, templateSnippets }: MergedConfig): boolean {
  const globals = Object.entries(templateSnippets).filter(([name]) => /^global(?:-|$)/.test(name));
  return [haproxyConfig, ...globals.map(([, one]) => one)].some(({ template }) =>
    /^[ \t]*maxconn\s/m.test(template),
  );
}
