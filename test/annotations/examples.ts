import { readFileSync } from 'node:fs';
import type { Fixtures } from '@haptic/core/contract';
import { OWN_PREFIX, type Reading } from '@haptic/ingress';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { ingress, named, own, prefixed, read, service, tables, type Annotations } from './fixtures.ts';

/** An item of test/data/annotations/*.yaml, where names have no prefix. */
export interface Example {
  /** Each of these changes the model. */
  readonly given: Annotations;
  /** Valid annotations that need not change it. */
  readonly inert?: Annotations;
  readonly on?: 'service';
  /** A part of the model that they give. `<pem>` stands for certificates. */
  readonly model: object;
}

export const dataFile = (name: string): string =>
  readFileSync(new URL(`../data/annotations/${name}`, import.meta.url), 'utf8');
const revive = (_: unknown, value: unknown): unknown =>
  value === '<pem>' ? expect.stringContaining('BEGIN CERTIFICATE') : value;

export const examples: readonly Example[] = [
  { name: 'haptic', prefixes: [OWN_PREFIX] },
  ...tables.dialects,
].flatMap(({ name, prefixes: [prefix = ''] }) =>
  (parse(dataFile(`${name}.yaml`), revive) as Example[]).map(({ given, inert = {}, ...rest }) => {
    return { ...rest, given: prefixed(prefix, given), inert: prefixed(prefix, inert) };
  }),
);

export const annotationsOf = ({ given, inert }: Example): Annotations => ({ ...inert, ...given });

export function readExample(example: Example): Reading {
  return example.on ? read({}, annotationsOf(example)) : read(annotationsOf(example));
}

/** The examples, and each in the spelling of HAPTIC. */
export const bothSpellings: readonly Example[] = [
  ...examples,
  ...examples.map((example) => ({ given: own(readExample(example).spelling), model: example.model })),
];

/** An Ingress with its own host for each example, and a main Ingress for each canary. */
export function objectsOf(all: readonly Example[]): Fixtures {
  return {
    ingresses: all.flatMap((example, index) => {
      const name = `e${index}`;
      const main = JSON.stringify(example.model).includes('canary')
        ? [ingress(`${name}-main`, {}, { host: `${name}.test` })]
        : [];
      return [...main, example.on ? ingress(name, {}, { to: name }) : ingress(name, annotationsOf(example))];
    }),
    services: [
      ...named.services,
      ...all.flatMap((example, index) => (example.on ? service(`e${index}`, annotationsOf(example)) : [])),
    ],
  };
}
