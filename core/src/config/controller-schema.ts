import { z } from 'zod';
import { duration, positiveDuration } from '../contract/duration.ts';
import { size } from '../contract/size.ts';

const budget = z.int().min(1).exactOptional();

/** Settings of the core itself; plugins own the other keys. */
export const controller = z.strictObject({
  logging: z
    .strictObject({
      level: z
        .enum(['debug', 'info', 'warn', 'error'])
        .default('info')
        .describe('The least severe messages that are logged. `--log-level` overrides it.'),
    })
    .prefault({})
    .describe('The log of the controller.'),
  debounce: duration
    .prefault('10ms')
    .describe('How long further changes of objects are collected before the next render.'),
  renderTimeout: positiveDuration
    .prefault('30s')
    .describe('A render that takes longer is stopped and counts as failed.'),
  skipTests: z
    .array(z.string().min(1))
    .default([])
    .describe('Tests of libraries that are not run, because this configuration replaces what they test.'),
  budgets: z
    .strictObject({
      routes: budget.describe('Routes.'),
      certificates: budget.describe('Certificates that Ingresses name.'),
      regexes: budget.describe('Regular expressions in routes.'),
      mapBytes: size
        .refine((bytes) => bytes > 0, 'must be at least 1')
        .exactOptional()
        .describe('Size of the map entries, such as `64k` or `10M`.'),
      listLength: budget.describe('Rules with conditions or regular expressions for one host and path.'),
    })
    .prefault({})
    .describe(
      'Limits for each namespace. Routes beyond them get no traffic. Without a value there is no limit.',
    ),
});
