import { expect, test } from 'vitest';
import { filePath, MAIN_CONFIG, type Rendered, type Server } from '@haptic/core/contract';
import {
  backend,
  base,
  mapContent,
  profiles,
  provenanceOf,
  renderOutput,
  section,
  server,
} from '../testing/render-output.ts';
import { assemble } from './assemble.ts';
import { diff } from './diff/diff.ts';
import { PlanMemo } from './memo.ts';
import { withEndpoints } from './with-endpoints.ts';

const maps = { hosts: mapContent({ layer: 'host' }) };

/** A render of backends by name, each with a body and its servers. */
function render(
  backends: Readonly<Record<string, readonly [body: string, ...servers: Server[]]>>,
  { extra = '', host = 'a.test', authorities = [] as readonly string[] } = {},
): Rendered {
  const output = renderOutput({
    pieces: [
      section('global', 'global\n    maxconn 100\n'),
      base,
      profiles,
      section('frontend http', `frontend http from base\n    bind :80\n    # ü ${extra}\n`),
      ...Object.entries(backends).map(([name, [body, ...servers]]) => backend(name, { body, servers })),
    ],
    entries: [{ map: 'hosts', key: host, value: 'a', provenance: provenanceOf('a') }],
    files: authorities.map((name) => ({
      kind: 'ca',
      name,
      text: '-----BEGIN CERTIFICATE-----\n',
      reloadOnChange: true,
      secret: false,
      provenance: provenanceOf(name),
    })),
  });
  return assemble(output, { maps }, new PlanMemo());
}

const at = (address: string, overrides: Partial<Server> = {}): Server =>
  server('p1', { address, ...overrides });
const memo = new PlanMemo();
const text = ({ files }: Rendered, path = MAIN_CONFIG): string => new TextDecoder().decode(files.read(path));

test('equals a render of the earlier state with the new endpoints', () => {
  const before = render({ a: ['retries 3\n', at('10.0.0.1')], b: ['retries 4\n', at('10.0.0.2')] });
  const moved = { a: ['retries 3\n', at('10.0.0.9'), server('p2')], b: ['retries 4\n'] } as const;
  const next = render(
    { ...moved, c: ['retries 5\n', at('10.0.0.3')] },
    { extra: 'something longer', host: 'b.test' },
  );
  const made = withEndpoints(before, next, memo)!;
  const expected = render(moved);
  expect(made.plan).toEqual(expected.plan);
  expect(text(made)).toBe(text(expected));
  for (const { path } of made.files.entries) expect(text(made, path)).toBe(text(expected, path));
  const ops = ['server.add', 'server.set', 'server.del'];
  const pod = { name: 'a', ops, haproxyVersion: '3.4.7', baseline: before.plan };
  expect(diff({ next: made.plan, pod })).toMatchObject({ mode: 'runtime', reasons: expect.any(Array) });
  // On top of that again.
  const later = render({ a: ['retries 3\n'], b: ['retries 4\n', at('10.0.0.7')] }, { extra: 'x' });
  expect(withEndpoints(made, later, memo)!.plan).toEqual(
    render({ a: ['retries 3\n'], b: ['retries 4\n', at('10.0.0.7')] }).plan,
  );
});

test.each([
  ['the same servers', render({ a: ['retries 3\n', at('10.0.0.1')] }, { extra: 'x' })],
  ['a backend of another profile', render({ a: ['retries 4\n', at('10.0.0.9')] })],
  [
    'servers that may name files',
    render({ a: ['retries 3\n', at('10.0.0.9', { keywords: ['ca-file', 'ca/x.pem'] })] }),
  ],
  ['another backend', render({ b: ['retries 3\n', at('10.0.0.9')] })],
])('nothing is made of %s', (_, next) => {
  const before = render({ a: ['retries 3\n', at('10.0.0.1')] });
  expect(withEndpoints(before, next, memo)).toBeUndefined();
});

/** Expects that a pod that runs `before` gets the servers of `expected` from `next`, without a reload. */
function expectAtRunTime(before: Rendered, next: Rendered, expected: Rendered): void {
  const made = withEndpoints(before, next, memo);
  expect(made && text(made)).toBe(text(expected));
  expect(made!.plan).toEqual(expected.plan);
  const ops = ['server.add', 'server.set', 'server.del'];
  const pod = { name: 'a', ops, haproxyVersion: '3.4.7', baseline: before.plan };
  expect(diff({ next: made!.plan, pod }).mode).toBe('runtime');
}

const checked = (name: string): Server => server(name, { keywords: ['agent-check', 'agent-port', '81'] });
const [c1, c2, c3] = [checked('p1'), checked('p2'), checked('p3')];
const [plain, backup] = [server('p1'), server('p2', { keywords: ['backup'] })];

test.each([
  ['a server that cannot be added', [c1], [c1, c2], [c1]],
  ['such a server in place of another', [c1, c2], [c1, c3], [c1]],
  ['such a server in place of all others', [c1], [c2], [c1]],
  ['such a server as the first', [], [c1], []],
  ['other keywords on a server', [plain, backup], [plain, server('p2')], [plain, backup]],
  ['another guid', [plain], [{ ...plain, guid: 'other' }], [plain]],
])('%s needs a reload, and does not hold up other endpoints', (_, before, next, expected) => {
  const of = (servers: readonly Server[], address: string): Rendered =>
    render({ a: ['', ...servers], b: ['', at(address)] });
  expectAtRunTime(of(before, '10.0.0.1'), of(next, '10.0.0.2'), of(expected, '10.0.0.2'));
});

test('a server with its own name as cookie is replaced', () => {
  const of = (name: string): Rendered =>
    render({ a: ['', server(name, { keywords: ['check', 'cookie', name] })] });
  expectAtRunTime(of('p1'), of('p2'), of('p2'));
});

test('the first server of a backend may name a preloaded file, if the pod has it', () => {
  const of = (authorities: readonly string[], name?: string): Rendered => {
    if (name === undefined) return render({ a: [''] }, { authorities });
    const keywords = ['ssl', 'verify', 'required', 'ca-file', filePath('ca', name)];
    return render({ a: ['', server('p1', { keywords })] }, { authorities });
  };
  const had = ['preloaded-a', 'other'];
  expectAtRunTime(of(had), of(had, 'preloaded-a'), of(had, 'preloaded-a'));
  expect(withEndpoints(of(had), of([...had, 'preloaded-b'], 'preloaded-b'), memo)).toBeUndefined();
  expect(withEndpoints(of(had), of(had, 'other'), memo)).toBeUndefined();
});
