import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import type { Cache } from '../../model.ts';
import { duration, flag, line, list, whole } from '../../value-schemas.ts';
import { shownTime, some } from '../../wording.ts';

const keyPart = z
  .string()
  .regex(
    /^(?:consumer|src|(?:header|cookie|query):[\w.~-]{1,256})$/,
    'expected consumer, src, header:NAME, cookie:NAME or query:NAME',
  );

function namesOf(kind: string, key: readonly string[]): string[] {
  return key.flatMap((part) => (part.startsWith(`${kind}:`) ? part.slice(kind.length + 1) : []));
}

export const cacheFeature = defineFeature({
  name: 'cache',
  doc: 'Keeps responses in each HAProxy pod. All guards run before it.',
  schema: z
    .strictObject({
      ttl: duration,
      key: list(keyPart, 16),
      excludePaths: list(line.regex(/^\//, 'expected a path')),
      excludeContentTypes: list(z.string().regex(/^[\w.+-]+\/[\w.+-]*$/, 'expected a content type')),
      maxObjectSize: whole(1, 2 ** 31 - 1),
      stripSetCookie: flag,
      purge: line.max(256),
    })
    .partial(),
  guards: false,
  stage: 'edit',
  // The snippet "frontend-routed-960-cache" does the rest, after all stages.
  step: 'keep_credentials',
  passive: true,
  needs: ['cached'],
  // The id of the program is a part of each key, so any change of this value purges. The query is always a part.
  encode: ({ key = [], ttl, excludeContentTypes, ...others }: Cache) => ({
    ...others,
    seconds: ttl === undefined ? undefined : Math.floor(ttl / 1000),
    excludeContentTypes: excludeContentTypes?.map((type) => type.toLowerCase()),
    consumer: key.includes('consumer'),
    // HAProxy adds the client's address to that header only after the lookup.
    source: key.some((part) => part === 'src' || part.toLowerCase() === 'header:x-forwarded-for'),
    headers: new Set(namesOf('header', key).map((name) => name.toLowerCase())),
    cookies: new Set(namesOf('cookie', key)),
  }),
  enforce: enforcedWins,
  explain({ ttl, key = [], excludePaths = [] }) {
    const life = ttl === undefined ? 'as long as they say' : `up to ${shownTime(ttl)}`;
    return [
      `keeps responses ${life}`,
      key.length > 0 && `apart by ${some(key)}`,
      excludePaths.length > 0 && `not under ${some(excludePaths)}`,
      !key.includes('consumer') && 'not for requests with a login or credentials',
    ]
      .filter(Boolean)
      .join(', ');
  },
  doubt: 'the answer may come from the cache',
});
