import { hash } from 'node:crypto';
import { perObject } from '@haptic/collections';
import { z } from 'zod';
import { digest } from '../../../model/digest.ts';
import { stepRules, trustedHeader } from '../../claims.ts';
import { defineFeature } from '../../definition.ts';
import type { ApiKey } from '../../model.ts';
import { flag, line, list } from '../../value-schemas.ts';

const MOST_KEYS = 10_000;
const consumer = line.min(1).max(256);

const schema = z
  .strictObject({
    keys: list(
      z.strictObject({
        sha256: z.string().regex(/^[0-9a-f]{64}$/, 'expected 64 hexadecimal digits in lower case'),
        consumer: consumer.optional(),
      }),
      MOST_KEYS,
    ),
    secret: z.string().optional(),
    header: trustedHeader.optional().describe('The header with the key. Default: X-API-Key.'),
    query: z
      .string()
      .regex(/^[\w.-]{1,128}$/, 'expected letters, digits and . _ -')
      .optional()
      .describe('The parameter with the key, in place of a header.'),
    consumerHeader: trustedHeader.optional().describe('Tells the pod whose key it was. Default: X-Consumer.'),
    forward: flag.describe('Whether the pod gets the header with the key.'),
  })
  .refine(({ header, query }) => !header || !query, 'expected a header or a parameter for the key, not both');

/** Lines `KEY[:CONSUMER]`, where `sha256=DIGEST` may stand for a key. */
function keysOf(text: string): ApiKey['keys'] | string {
  const keys = new Map<string, ApiKey['keys'][number]>();
  for (const [index, row] of text.split('\n').entries()) {
    if (/^\s*(?:#|$)/.test(row)) continue;
    const [, key = '', name = ''] = /^([!-9;-~]{1,1024})(?::(.*))?$/.exec(row.trim()) ?? [];
    const sha256 = key.startsWith('sha256=') ? key.slice(7).toLowerCase() : hash('sha256', key);
    const entry = { sha256, ...(name.trim() && { consumer: name.trim() }) };
    if (key === '' || !z.validate(schema.shape.keys.element, entry))
      return `line ${index + 1} of "keys" is neither KEY[:CONSUMER] nor sha256=DIGEST[:CONSUMER]`;
    if (keys.has(sha256) && keys.get(sha256)!.consumer !== entry.consumer)
      return `line ${index + 1} of "keys" gives a key to a second consumer`;
    keys.set(sha256, entry);
  }
  return keys.size > MOST_KEYS ? `it has more than ${MOST_KEYS} keys` : [...keys.values()];
}

export const listId = perObject(
  ({ keys, secret }: ApiKey) => `api-${digest(JSON.stringify(secret ?? keys))}`,
);

const consumerHeaderOf = ({ consumerHeader = 'X-Consumer' }: ApiKey): string => consumerHeader;
export const keyHeaderOf = ({ header = 'X-API-Key', query }: ApiKey): string | undefined =>
  query === undefined ? header : undefined;

export const apiKeyFeature = defineFeature({
  name: 'apiKey',
  doc: 'Requests without a known key get 401.',
  schema,
  guards: 'identity',
  stage: 'access',
  step: 'check_api_key',
  rules: stepRules((check: ApiKey) => [keyHeaderOf(check), consumerHeaderOf(check)]),
  trustedHeaders: (check) => [consumerHeaderOf(check)],
  fromSecret: {
    fields: ['keys', 'secret'],
    isRequired: true,
    doc: 'A Secret of this namespace with lines `KEY[:CONSUMER]` or `sha256=DIGEST[:CONSUMER]` in the key `keys`.',
    read(data, secret) {
      const keys = data.has('keys') ? keysOf(data.get('keys')!) : 'it has no key "keys"';
      return typeof keys === 'string' ? keys : { keys, secret };
    },
  },
  encode: (check) => ({
    keys: listId(check),
    header: keyHeaderOf(check)?.toLowerCase(),
    query: check.query,
    forward: check.forward,
    forwardClaims: [{ claim: 'consumer', header: consumerHeaderOf(check).toLowerCase() }],
  }),
  explain: (check) =>
    `asks for a key in ${keyHeaderOf(check) ?? `the parameter ${check.query}`}; keys: ${check.keys.length}; sets ${consumerHeaderOf(check)}`,
  doubt: 'an unknown key gets 401',
});
