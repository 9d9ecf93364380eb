import { headerLists } from './headers.ts';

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
 * @param needsServer Whether the route answers by itself while it has no server.
 */
export function lightMark(
  names: readonly string[],
  step: string | undefined,
  needsServer: boolean,
): readonly string[] {
  if (!names.every((name) => isLight(name) || name === step)) return [];
  if (!names.includes('proxyHeaders')) return [step ? '_stepped' : '_light'];
  return step || needsServer ? [] : ['_proxied'];
}

const OF_SCHEME = [
  { name: 'X-Forwarded-Scheme', tls: 'https', plain: 'http' },
  { name: 'X-Scheme', tls: 'https', plain: 'http' },
  { name: 'X-Forwarded-Port', tls: '443', plain: '80' },
];

/** The rules that add those of nginx's headers that depend only on the scheme. */
export function schemeHeaders(canAddLists: boolean): readonly string[] {
  if (!canAddLists)
    return OF_SCHEME.map(
      ({ name, tls, plain }) =>
        `http-request add-header ${name} %[ssl_fc,iif(${tls},${plain})] if light.left`,
    );
  return (['tls', 'plain'] as const).map((side) => {
    const { add } = headerLists(OF_SCHEME.map((one) => ({ kind: 'add', name: one.name, value: one[side] })))!;
    const list = Buffer.from(add!, 'base64').toString('hex');
    return `http-request add-headers-bin bin(${list}) if light.left ${side === 'tls' ? '' : '!'}tls`;
  });
}
