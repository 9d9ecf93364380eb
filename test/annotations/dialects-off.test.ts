import { AnnotationTables, readAnnotations } from '@haptic/ingress';
import { expect, test } from 'vitest';
import { releasedLibraries } from '../releases/copies.ts';
import { library, merged } from '../routing/libraries.ts';
import { ingress } from '../support/objects.ts';
import { nginx, read, tables, tablesWith, type Annotations } from './fixtures.ts';

const libraries = await Promise.all(
  ['base', 'ingress', 'annotations', 'annotations-ingress-nginx'].map((name) => library(name)),
);

function tablesFor(whenOff: string): AnnotationTables {
  const config = merged(libraries, { settings: { annotations: { whenOff } } });
  return new AnnotationTables(config.annotations, config.settings);
}
const [closing, warning] = [tablesFor('close'), tablesFor('warn')];

function isClosed(from: AnnotationTables, annotations: Annotations, ingressClassName = 'haptic'): boolean {
  const subject = {
    ingress: ingress('web', { annotations, spec: { ingressClassName } }),
    find: () => undefined,
  };
  return readAnnotations(from, subject).closed;
}

test.each(tables.dialects)(
  'the settings list the protecting annotations of $name',
  ({ prefixes: [prefix], protecting }) => {
    const declared = [...tables.rows].filter(([, row]) => row.prefix === prefix && row.content.security);
    expect(protecting).toEqual(declared.map(([name]) => name.slice(prefix!.length)).toSorted());
  },
);

test.each([
  ['haproxy.org/allow-list', '10.0.0.1', 'haptic', true],
  ['haproxy.com/whitelist', '10.0.0.1', 'haptic', true],
  ['ingress.kubernetes.io/auth-secret', 'users', 'haptic', true],
  ['haproxy.org/allow-list', '', 'haptic', false],
  ['haproxy.org/ssl-passthrough', 'false', 'haptic', false],
  ['haproxy.org/timeout-server', '1s', 'haptic', false],
  ['haproxy.org/allow-list', '10.0.0.1', 'nginx', false],
])('%s: %j on the class %s closes the routes with whenOff: close: %s', (name, value, className, closed) => {
  expect([closing, warning].map((from) => isClosed(from, { [name]: value }, className))).toEqual([
    closed,
    false,
  ]);
});

test('an annotation that the operator refuses takes no effect, and closes the routes if it protects', () => {
  const annotations = nginx({ 'configuration-snippet': 'return 200;', 'app-root': '/a' });
  const refusing = tablesWith({ settings: { annotations: { refused: Object.keys(annotations) } } });
  const { model, outcomes } = read(annotations, {}, refusing);
  expect([model.route?.rules, model.route?.appRoot]).toEqual([undefined, undefined]);
  expect(outcomes.map(({ closes }) => closes)).toEqual([false, true]);
});

test.each([
  [{ 'set-real-ip-from': '10.0.0.1' }, true],
  [{ 'cors-allow-origin': '*' }, true],
  [{ 'secure-backends': 'true' }, true],
  [{ 'stream-snippet': 'a;' }, undefined],
])('ingress-nginx ignores %j, too: %s', (annotations, ignoredThere) => {
  expect(read(nginx(annotations)).outcomes.map((outcome) => outcome.ignoredThere)).toEqual([ignoredThere]);
});

test("a dialect works with an operator's copy of the library annotations from release 0.3", () => {
  const copy = {
    kind: 'library',
    name: 'annotations',
    spec: releasedLibraries.get('0.3.2')!['annotations']!,
  } as const;
  const config = merged(libraries.with(2, copy), {});
  const annotations = nginx({ 'rewrite-target': '/', 'default-backend': 'app', 'auth-type': 'digest' });
  const { model, closed } = read(annotations, {}, new AnnotationTables(config.annotations, config.settings));
  expect([model.rules?.rewrite, model.route?.fallback?.service, closed]).toEqual(['/', 'app', true]);
});

test('an empty value takes away what a dialect implies', () => {
  const dialects = { 'ingress-nginx': { implies: { 'auth-open-rules': '' } } };
  const { model, outcomes } = read(
    nginx({ 'proxy-read-timeout': '5' }),
    {},
    tablesWith({ settings: { annotations: { dialects } } }),
  );
  expect([model.rules?.openRules, outcomes.map(({ kind }) => kind)]).toEqual([undefined, ['exact']]);
});
