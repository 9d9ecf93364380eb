import { expected, oneOf } from '@haptic/routing';
import { z } from 'zod';
import {
  anyText,
  areDistinct,
  dnsName,
  fields,
  listOf,
  port,
  reference,
  setOf,
  text,
  tolerated,
  typedReference,
  union,
  whole,
} from './values.ts';

export const METHODS = [
  'GET',
  'HEAD',
  'POST',
  'PUT',
  'DELETE',
  'CONNECT',
  'OPTIONS',
  'TRACE',
  'PATCH',
] as const;
export const PATH = /^(?:[-\w/.~!$&'()*+,;=:@]|%[0-9a-f]{2})+$/i;

export const headerName = text(1, 256, /^[\w!#$%&'*+.^`|~-]+$/, 'the name of a header');
export const headerValue = text(1, 4096, /^[!-~](?:[\t ]?[!-~])*$/, 'ASCII text with single blanks within');

export const byName = <T extends z.ZodType<{ readonly name: string }>>(item: T) =>
  listOf(item, 16).refine(
    (all) => areDistinct(all.map(({ name }) => name)),
    tolerated('expected each name once'),
  );

type Service = { readonly [K in 'group' | 'kind' | 'port']?: unknown };
export const hasPort = ({ group = '', kind = 'Service', port }: Service): boolean =>
  port !== undefined || group !== '' || kind !== 'Service';
/** Tolerated, since the share of such a backend answers 500, while a refused route would leave its requests to others. */
export const NEEDS_PORT = tolerated('expected the port of the Service');

const backendRef = fields({ ...reference, port }, 'name').refine(hasPort, NEEDS_PORT);

const headers = byName(fields({ name: headerName, value: headerValue }, 'name', 'value'));
const headerChanges = fields({ set: headers, add: headers, remove: setOf(anyText, 16) });

const PATH_CHANGES = { ReplaceFullPath: 'replaceFullPath', ReplacePrefixMatch: 'replacePrefixMatch' };
const pathChange = fields(
  {
    type: oneOf(Object.keys(PATH_CHANGES)),
    replaceFullPath: text(0, 1024),
    replacePrefixMatch: text(0, 1024),
  },
  'type',
).superRefine(union('type', PATH_CHANGES));

const requestMirror = fields(
  {
    backendRef,
    percent: whole(0, 100),
    fraction: fields({ numerator: whole(0), denominator: whole(1) }, 'numerator').refine(
      ({ numerator, denominator = 100 }) => numerator <= denominator,
      'expected a numerator up to the denominator',
    ),
  },
  'backendRef',
).refine(
  ({ percent, fraction }) => percent === undefined || !fraction,
  'expected percent or fraction, not both',
);

const allOrSome = (item: z.ZodType<string>, most: number) =>
  setOf(item, most).refine((all) => all.length < 2 || !all.includes('*'), tolerated('expected "*" alone'));

const ORIGIN = /^(?:\*|https?:\/\/(?:\*|(?:\*\.)?[A-Za-z0-9-]+(?:\.[A-Za-z0-9-]+)*)(?::\d{1,5})?)$/;
const cors = fields({
  allowOrigins: allOrSome(text(1, 253, ORIGIN, 'an origin such as https://shop.example'), 64),
  allowMethods: allOrSome(oneOf([...METHODS, '*']), 9),
  allowHeaders: allOrSome(headerName, 64),
  exposeHeaders: setOf(headerName, 64),
  allowCredentials: z.boolean(expected('true or false')),
  maxAge: whole(1),
});

const names = setOf(anyText, 64);
const externalAuth = fields(
  {
    protocol: oneOf(['HTTP', 'GRPC']),
    backendRef,
    http: fields({
      path: text(0, 1024, PATH, 'a path'),
      allowedHeaders: names,
      allowedResponseHeaders: names,
    }),
    grpc: fields({ allowedHeaders: names }),
    forwardBody: fields({ maxSize: whole(0) }),
  },
  'protocol',
  'backendRef',
)
  .refine(
    ({ protocol, http, grpc }) => !(protocol === 'HTTP' ? grpc : http),
    'expected only the field of its protocol',
  )
  .refine(({ http, grpc }) => http ?? grpc, tolerated('expected the field of its protocol, http or grpc'));

/** The field and its schema, by the type of a filter. */
const FILTERS = {
  RequestHeaderModifier: ['requestHeaderModifier', headerChanges],
  ResponseHeaderModifier: ['responseHeaderModifier', headerChanges],
  RequestMirror: ['requestMirror', requestMirror],
  RequestRedirect: [
    'requestRedirect',
    fields({
      scheme: oneOf(['http', 'https']),
      hostname: dnsName,
      port,
      path: pathChange,
      statusCode: z.literal([301, 302, 303, 307, 308], expected('301, 302, 303, 307 or 308')),
    }),
  ],
  URLRewrite: ['urlRewrite', fields({ hostname: dnsName, path: pathChange })],
  CORS: ['cors', cors],
  ExternalAuth: ['externalAuth', externalAuth],
  ExtensionRef: ['extensionRef', typedReference({})],
} as const;
type Type = keyof typeof FILTERS;

const ONCE: readonly string[] = [
  'RequestHeaderModifier',
  'ResponseHeaderModifier',
  'RequestRedirect',
  'URLRewrite',
  'CORS',
];

export interface Filter {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** A list of filters of these types; of all by default. */
export function filtersOf(types = Object.keys(FILTERS) as readonly Type[]) {
  const shape = Object.fromEntries<z.ZodType>(types.map((type) => FILTERS[type]));
  const members = Object.fromEntries(types.map((type) => [type, FILTERS[type][0]]));
  const filter = fields({ ...shape, type: oneOf(types) }, 'type').superRefine(union('type', members));
  const typesOf = (all: readonly Filter[]): readonly string[] => all.map(({ type }) => type);
  return listOf(filter as z.ZodType<Filter>, 16)
    .refine(
      (all) => areDistinct(typesOf(all).filter((type) => ONCE.includes(type))),
      `expected at most one filter of each of the types ${ONCE.join(', ')}`,
    )
    .refine(
      (all) => !typesOf(all).includes('RequestRedirect') || !typesOf(all).includes('URLRewrite'),
      'expected RequestRedirect or URLRewrite, not both',
    );
}
