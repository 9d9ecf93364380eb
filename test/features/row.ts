import type { Features, Route } from '@haptic/routing';
import { expect, test } from 'vitest';
import { route, type FeatureSite, type Question } from './site.ts';

/** A header that is `undefined` must be absent. */
type Headers = Readonly<Record<string, unknown>>;

interface Expected {
  /** The default is 200. */
  readonly status?: number;
  readonly headers?: Headers;
  readonly body?: unknown;
  /** What the answering server is and got. */
  readonly server?: string;
  readonly url?: string;
  readonly got?: Headers;
}

export interface Row {
  readonly features?: Features;
  readonly route?: Partial<Route>;
  readonly asks: readonly (readonly [Question | string, Expected])[];
  /** A part of the route's only warning. */
  readonly warning?: string;
}

export type Rows = Readonly<Record<string, Row>>;

export const from = (address: string, headers = {}): Question => ({
  headers: { 'x-forwarded-for': address, ...headers },
});
export const set = (name: string, value: NonNullable<Features['appRoot']>) =>
  ({ kind: 'set', name, value }) as const;

export function routesOf(rows: Rows): readonly Route[] {
  return Object.entries(rows).map(([name, row]) => route(name, row.features ?? {}, row.route));
}

export function testRows(rows: Rows, site: () => FeatureSite): void {
  test.each(Object.entries(rows))('%s', async (name, { asks, warning }) => {
    for (const [question, expected] of asks) {
      const { status, headers, body, seen } = await site().ask(
        name,
        typeof question === 'string' ? { path: question } : question,
      );
      const actual = {
        body,
        server: seen?.server,
        url: seen?.url,
        headers: picked(headers, expected.headers),
        got: picked(seen?.headers, expected.got),
      };
      expect
        .soft({ ...picked(actual, expected), status }, JSON.stringify(question).slice(0, 200))
        .toEqual({ status: 200, ...expected });
    }
    const warnings = site().rendered.plan.events.filter(
      ({ object }) => object.kind === 'Route' && object.name === name,
    );
    expect(warnings.map(({ message }) => message)).toEqual(
      warning === undefined ? [] : [expect.stringContaining(warning)],
    );
  });
}

function picked(values: Headers = {}, like: object = {}): object {
  return Object.fromEntries(Object.keys(like).map((key) => [key, values[key]]));
}
