import { isProblem } from '@haptic/ingress';
import { expect, test } from 'vitest';
import { annotationsOf, bothSpellings, dataFile, examples, readExample } from './examples.ts';
import { own, read, tables } from './fixtures.ts';

const rows = [...new Set(tables.rows.values())];
const unsupported = rows.filter(({ content }) => content.unsupported && !content.values);

test('every annotation of the three controllers is declared', () => {
  expect(
    dataFile('names.txt')
      .trim()
      .split('\n')
      .filter((name) => !tables.rows.has(name)),
  ).toEqual([]);
});

test('every supported annotation has an example', () => {
  const shown = new Set(bothSpellings.flatMap((example) => Object.keys(annotationsOf(example))));
  expect(
    rows.filter((row) => !shown.has(row.name) && !unsupported.includes(row)).map(({ name }) => name),
  ).toEqual([]);
});

test.each(examples.map((example) => [Object.keys(example.given)[0], example] as const))(
  'the example of %s',
  (_, example) => {
    const { model, outcomes, spelling } = readExample(example);
    expect(outcomes.filter(isProblem)).toEqual([]);
    expect(model).toMatchObject(example.model);
    const again = read(own(spelling));
    expect([again.model, again.outcomes.filter(isProblem)], 'in the spelling of HAPTIC').toEqual([model, []]);
    for (const name of Object.keys(example.given)) {
      const without = readExample({ ...example, given: { ...example.given, [name]: '' } });
      expect(without.model, `without ${name}`).not.toEqual(model);
    }
  },
);

test('an invalid value is reported for every annotation, and closes the routes if it protects them', () => {
  for (const example of bothSpellings) {
    for (const name of Object.keys(example.given)) {
      const { outcomes } = readExample({ ...example, given: { ...example.given, [name]: 'a\0b' } });
      expect(outcomes.find((outcome) => outcome.name === name)).toMatchObject({
        name,
        kind: 'invalid',
        message: expect.stringMatching(/^expected .+, got "a\\u0000b"$/),
        closes: tables.rows.get(name)!.content.security,
      });
    }
  }
});

test('the loss of an annotation that lets more clients in closes the routes', () => {
  const protections = (example: (typeof examples)[number]): number => {
    const { route = {}, tls, backend } = readExample(example).model;
    const { allow, deny, basicAuth, externalAuth, limits, jwt, apiKey, oidc } = route;
    return [
      allow,
      deny,
      basicAuth,
      externalAuth,
      limits,
      jwt,
      apiKey,
      oidc,
      tls?.clientCertificates,
      backend?.tls?.ca,
    ].filter(Boolean).length;
  };
  const opening = bothSpellings.flatMap((example) =>
    Object.keys(example.given).flatMap((name) =>
      ['a\0b', '$nothing "(', 'x'.repeat(20_000)].flatMap((value) => {
        const broken = { ...example, given: { ...example.given, [name]: value } };
        return protections(broken) < protections(example) && !readExample(broken).closed ? name : [];
      }),
    ),
  );
  expect(opening).toEqual([]);
});

test.each(unsupported.filter(({ needs }) => needs.length === 0))(
  '$name is reported as unsupported',
  ({ name, content }) => {
    expect(read({ [name]: content.enum?.[0] ?? '1' })).toMatchObject({
      outcomes: [{ kind: 'unsupported' }],
      closed: content.security,
    });
  },
);
