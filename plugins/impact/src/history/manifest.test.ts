import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { manifestOf } from './manifest.ts';

const of = (spec: object, kind = 'HTTPRoute') =>
  manifestOf({ apiVersion: 'v1', kind, metadata: { name: 'a', uid: 'u-1' }, spec, status: { own: 'state' } });

it.each([
  { set: [{ name: 'X-Api-Key', value: 's3cr3t' }] },
  { password: 's3cr3t' },
  { url: 'https://ann:s3cr3t@a.test' },
])('redacts %j, and says so', (spec) => {
  expect(of(spec)).toMatch(/^# .*redacted/);
  expect(of(spec)).not.toContain('s3cr3t');
});

it.each(['yes', 'no', 'on', 'off', 'y', '0755', '1_000', '12:30', '0o14'])(
  'kubectl reads %s as a text',
  (value) => {
    for (const version of ['1.1', '1.2'] as const)
      expect(parse(of({ value })!, { version })).toMatchObject({ spec: { value } });
  },
);

it('has what a user wrote, and no Secret', () => {
  expect(of({ secretName: 'tls' })).toBe(
    'apiVersion: v1\nkind: HTTPRoute\nmetadata:\n  name: a\nspec:\n  secretName: tls\n',
  );
  expect(of({}, 'Secret')).toBeUndefined();
});
