import type { FastRules } from '../../fast/contract.ts';
import type { Cors } from '../../model.ts';

const ORIGIN = /^[\w.:/[\]-]+$/;
/** The search reads the rest of the list for each origin. */
const LONGEST_LIST = 1000;

/** `origins` and `echo` answer with the request's origin; `star` with `*` if it has one, and `always` in any case. */
function originsOf({ origins, originRegexes = [], credentials, allHeaders, withoutOrigin }: Cors) {
  if (origins.includes('*')) {
    if (credentials && !allHeaders) return { vary: '', echo: '', always: withoutOrigin ? '' : undefined };
    return withoutOrigin ? { always: '' } : { vary: '', star: '' };
  }
  const list = origins.map((origin) => `${origin},`).join('');
  const isPlain = originRegexes.length === 0 && origins.every((origin) => ORIGIN.test(origin));
  return isPlain && list.length <= LONGEST_LIST ? { vary: '', origins: list } : undefined;
}

const IS_LISTED = String.raw`{ {{origins}},concat(>,txn.fast_origin) -m reg -i '^(?:[^,>]++,)*?(?<a>[^,>]++),[^>]*+>\k<a>$' }`;
const IS_ALLOWED = '{ var(txn.fast_cors) -m found }';
const HEADERS = {
  expose: 'expose-headers',
  methods: 'allow-methods',
  headers: 'allow-headers',
  age: 'max-age',
};

export const rules: FastRules<Cors> = {
  values(cors) {
    const { credentials, expose, allHeaders, methods, headers, maxAgeSeconds: age } = cors;
    const texts = {
      expose: expose?.join(', '),
      ...(allHeaders && { methods: methods?.join(', '), headers: headers?.join(', '), age }),
    };
    const origins = originsOf(cors);
    // An empty list removes the server's header.
    if (!origins || Object.values(texts).includes('')) return undefined;
    return { on: '', ...origins, credentials: credentials ? '' : undefined, ...texts };
  },
  checks: {
    on: [
      // Lua answers preflights.
      'method GET POST HEAD PUT PATCH DELETE',
      ['req.fhdr(origin,-1),set-var(txn.fast_origin) -m len gt 0', 'req.fhdr_cnt(origin) eq 0'],
    ],
  },
  responses: [
    'http-after-response add-header vary Origin if { {{vary}} -m found }',
    `http-after-response set-var(txn.fast_cors) var(txn.fast_origin) if ${IS_LISTED} or { {{echo}} -m found }`,
    `http-after-response set-var(txn.fast_cors) str(*) if !${IS_ALLOWED} { {{always}} -m found } or !${IS_ALLOWED} { {{star}} -m found } { var(txn.fast_origin) -m found }`,
    `http-after-response set-header access-control-allow-origin %[var(txn.fast_cors)] if ${IS_ALLOWED}`,
    `http-after-response del-header access-control-allow-credentials if ${IS_ALLOWED}`,
    `http-after-response add-header access-control-allow-credentials true if ${IS_ALLOWED} { {{credentials}} -m found }`,
    ...Object.entries(HEADERS).map(
      ([value, name]) =>
        `http-after-response set-header access-control-${name} %[var(txn.fast_text)] if ${IS_ALLOWED} { {{${value}}},set-var(txn.fast_text) -m found }`,
    ),
  ],
};
