import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import type { Cors } from '../../model.ts';
import { flag, line, list, regex, token } from '../../value-schemas.ts';
import { some } from '../../wording.ts';
import { rules } from './rules.ts';

const schema = z
  .strictObject({
    originRegexes: list(regex),
    methods: list(token),
    headers: list(token, 128),
    expose: list(token, 128),
    credentials: flag,
    maxAgeSeconds: z.int().min(-1),
    preflight: z.enum(['standard', 'allowed', 'all', 'none']),
    allHeaders: flag,
    withoutOrigin: flag,
  })
  .partial()
  .extend({ origins: list(line.min(1).max(300), 256) });

export const corsFeature = defineFeature({
  name: 'cors',
  doc: 'Answers preflights with 204, and adds the headers of CORS.',
  schema,
  guards: false,
  stage: 'answer',
  prepare: 'plan_cors',
  step: 'answer_preflight',
  needs: ['editsResponse'],
  encode,
  enforce: enforcedWins,
  rules,
  explain: ({ origins, originRegexes = [], credentials }) =>
    `allows the origins ${some([...origins, ...originRegexes])}${credentials ? ', with credentials' : ''}`,
});

function encode({ origins, originRegexes = [], methods, headers, expose, ...rest }: Cors): object {
  const isPattern = (origin: string): boolean => origin !== '*' && origin.includes('*');
  return Object.assign(rest, {
    echoes: rest.credentials === true && rest.allHeaders !== true,
    origins: new Set(origins.filter((origin) => !isPattern(origin)).map((origin) => origin.toLowerCase())),
    originRegexes: [...origins.filter(isPattern).map(originRegex), ...originRegexes],
    methods: methods?.join(', '),
    headers: headers?.join(', '),
    expose: expose?.join(', '),
  });
}

function originRegex(origin: string): string {
  const wildcards: Readonly<Record<string, string>> = { '*': '[a-z0-9_-]+', '**': '[a-z0-9_.-]+' };
  return `(?i)^${origin.replace(/\*\*?|\W/gu, (sign) => wildcards[sign] ?? `\\${sign}`)}$`;
}
