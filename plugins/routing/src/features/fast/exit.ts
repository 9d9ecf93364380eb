import type { FastFeature } from './contract.ts';

/** Whether the snippet "base-exit-features" has the rules of this feature. A plugin's rules may depend on what stands after it. */
export const leavesEarly = ({ isShipped, rules }: FastFeature): boolean => isShipped && !rules.isLate;

/**
 * The mark by which the exit knows a route that it takes, and what to test for it. It ends the entry, where a test costs least.
 * @param own The features that have values for the route.
 * @param marks The parts of the rules that they need.
 */
export function exitMark(own: readonly FastFeature[], marks: ReadonlySet<string>): readonly string[] {
  if (!own.every(leavesEarly)) return [];
  const has = (name: string): boolean => own.some((one) => one.name === name);
  const hasChecks = [...marks].some((mark) => mark.startsWith('_checks') || mark === '_step');
  if (!has('proxyHeaders')) return [hasChecks ? '_checked' : '_light'];
  // The exit reads the names of the headers first and adds those of nginx last, so nothing may change headers in between.
  if (has('requestHeaders') || marks.has('_step')) return [];
  return [hasChecks || marks.has('_server') ? '_checked_proxied' : '_light_proxied'];
}
