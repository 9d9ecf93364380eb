import { z } from 'zod';
import type { Json } from '../contract/object.ts';
import { checkedText, parsePattern } from './checked-text.ts';
import { jsonObject, requires } from './content-schema.ts';
import { parseJsonPath } from './json-path.ts';
import { common, description, needs, routes } from './route-schema.ts';
import { parseDataTarget, parseTarget } from './target.ts';

const fixture = z.looseObject({
  apiVersion: z.string().min(1),
  kind: z.string().min(1),
  metadata: z.looseObject({ name: z.string().min(1), namespace: z.string().min(1).exactOptional() }),
});
const fixtures = z
  .record(z.string(), z.array(fixture))
  .default({})
  .describe('Kubernetes objects by watch. The test sees no others.');

const target = checkedText(parseTarget).describe('The text or object to check, such as `map:hosts`.');
const pattern = checkedText(parsePattern).describe(
  'A regular expression of RE2. `^` and `$` match the ends of lines.',
);

const dataTarget = checkedText(parseDataTarget).describe(target.description!);
const jsonPath = checkedText(parseJsonPath).describe(
  'Path of a value in the target (RFC 9535), such as `$.spec.ports[0].port`.',
);
const json = z.custom<Json>((value) => value !== undefined, 'missing, expected a value');

const EXPECTED = 'The expected text, number of matches, or value at the path.';

const assertion = z.discriminatedUnion('type', [
  z.strictObject({ type: z.literal(['contains', 'not_contains']), ...common, target, pattern }),
  z.strictObject({ type: z.literal('equals'), ...common, target, expected: z.string().describe(EXPECTED) }),
  z.strictObject({
    type: z.literal('match_count'),
    ...common,
    target,
    pattern,
    expected: z.int().min(0).describe(EXPECTED),
  }),
  z.strictObject({
    type: z.literal('match_order'),
    ...common,
    target,
    patterns: z
      .array(pattern)
      .min(2, 'an order needs two patterns')
      .describe('Each pattern must match after the match of the previous one.'),
  }),
  z.strictObject({
    type: z.literal('jsonpath'),
    ...common,
    target: dataTarget,
    path: jsonPath,
    expected: json.exactOptional().describe(EXPECTED),
  }),
  z.strictObject({ type: z.literal(['haproxy_valid', 'deterministic']), ...common }),
  routes,
  z.strictObject({ type: z.literal('rendering_error'), ...common, pattern: pattern.exactOptional() }),
]);

const httpResource = z.strictObject({
  // The URL's host may be an IP address or a name without dots.
  url: z
    .url({ protocol: /^https?$/, error: 'expected a URL of http or https' })
    .describe('The URL that a template fetches.'),
  content: z.string().describe('What the template gets.'),
});
const httpResources = z
  .array(httpResource)
  .default([])
  .describe('Contents of URLs for `http.fetch` in templates.');

/** A server of the previous render, as templates see it in `current`. */
const currentServer = z.strictObject({
  name: z.string().min(1).describe('Name of the server.'),
  address: z.union([z.ipv4(), z.ipv6()]).describe('Its IP address.'),
  port: z.int().min(1).max(65_535).describe('Its port.'),
  weight: z.int().min(0).max(256).exactOptional().describe('Its weight.'),
  state: z.enum(['ready', 'drain', 'maint']).default('ready').describe('Its state in HAProxy.'),
});

const shared = {
  description,
  fixtures,
  settings: jsonObject.default({}).describe('Merged over the settings of the configuration.'),
  requires,
  httpResources,
};

export const validationTest = z.strictObject({
  ...shared,
  currentServers: z
    .record(z.string().min(1), z.array(currentServer))
    .exactOptional()
    .describe('Servers of the previous render by backend: `current.servers` in templates.'),
  currentFiles: z
    .record(z.string().min(1), z.string())
    .exactOptional()
    .describe('Digests of the previous files by path: `current.files` in templates.'),
  minHAProxyVersion: z
    .string()
    .regex(/^\d+\.\d+(?:\.\d+)?$/, 'expected a version such as "3.2", in quotes')
    .exactOptional()
    .describe('The test is skipped with an older HAProxy. A version such as `"3.2"`, in quotes.'),
  buildsOn: z
    .string()
    .exactOptional()
    .describe('Another test. This one is left out if `controller.skipTests` names it, or no library has it.'),
  needs,
  assertions: z.array(assertion).min(1).describe('What must hold for the rendered files.'),
});

/** The test `_global`, whose fixtures and settings all tests share. It has no assertions. */
export const globalTest = z.strictObject(shared);
