/**
 * The features that nearly every route of a dialect has, or that only set headers. A route with no others is light, and most of its
 * requests leave the frontend before the rules of all other features. Only `maxBody` has a check, which holds without a body.
 */
const LIGHT = ['maxBody', 'proxyHeaders', 'requestHeaders', 'timeouts', 'responseHeaders', 'hsts'];

export const isLight = (name: string): boolean => LIGHT.includes(name);

/**
 * The mark by which the snippet "base-exit-light-routes" knows a light route, and what to check for it. It ends the entry, where
 * a test costs least.
 * @param names The features that have values for the route.
 * @param step The one among them that has a step in Lua.
 */
export function lightMark(names: readonly string[], step: string | undefined): readonly string[] {
  if (!names.every((name) => isLight(name) || name === step)) return [];
  if (!names.includes('proxyHeaders')) return [step ? '_stepped' : '_light'];
  return step || names.includes('requestHeaders') ? [] : ['_proxied'];
}
