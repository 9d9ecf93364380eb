import { z } from 'zod';
import type { FastRules } from './fast/contract.ts';
import type { ClaimRules } from './model.ts';
import { line, list } from './value-schemas.ts';
import { some } from './wording.ts';

const claimName = line.min(1).max(256);

/** A header in which a server learns who the client is. Without `_`, which some servers read as `-`. */
export const trustedHeader = z
  .string()
  .regex(/^[A-Za-z0-9-]{1,128}$/, 'expected a header name of letters, digits and -')
  .refine(
    (name) => !/^(?:host|connection|upgrade|te|content-length|transfer-encoding|x-haptic-.*)$/i.test(name),
    'this header steers the request',
  );

export const claimRules = {
  claims: list(
    z.strictObject({
      name: claimName.describe('A claim, or a path such as `realm_access.roles`.'),
      values: list(line.min(1).max(1024), 1000)
        .min(1)
        .optional()
        .describe('The claim, or one of its items, is one of these. Default: any value.'),
    }),
  ).describe('Claims that the client needs. All must hold.'),
  forwardClaims: list(z.strictObject({ claim: claimName, header: trustedHeader }), 32).describe(
    'Claims that the pod gets as headers. Clients cannot send these headers.',
  ),
};

export function encodedClaims({ claims, forwardClaims }: ClaimRules): object {
  return {
    claims: claims?.map(({ name, values }) => ({ name, values: values && new Set(values) })),
    forwardClaims: forwardClaims?.map(({ claim, header }) => ({ claim, header: header.toLowerCase() })),
  };
}

export const claimHeaders = ({ forwardClaims = [] }: ClaimRules): readonly string[] =>
  forwardClaims.map(({ header }) => header);

/** The proxy headers set, read or remove these. They come before a step in Lua, but after one in the fast tier. */
const OF_PROXY_HEADERS =
  /^(?:proxy|x-(?:real-ip|request-id|scheme|(?:original-)?forwarded-(?:for|host|port|proto|scheme)))$|[^a-z0-9-]/i;

/** The fast rules of a check of identity. @param headersOf The headers that it reads or sets. */
export function stepRules<Value>(
  headersOf: (value: Value) => readonly (string | undefined)[],
): FastRules<Value> {
  const meetsProxyHeaders = (name = ''): boolean => OF_PROXY_HEADERS.test(name);
  return {
    hasStep: true,
    values: (value) => (headersOf(value).some(meetsProxyHeaders) ? undefined : { on: '' }),
  };
}

/** Parts of the sentence of `explain`. */
export function shownClaims(rules: ClaimRules): readonly string[] {
  const needed = (rules.claims ?? []).map(({ name, values }) =>
    values ? `needs ${name} ${values.length > 1 ? 'among ' : ''}${some(values)}` : `needs ${name}`,
  );
  return rules.forwardClaims?.length ? [...needed, `sets ${some(claimHeaders(rules))}`] : needed;
}
