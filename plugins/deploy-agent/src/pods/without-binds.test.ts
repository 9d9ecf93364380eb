import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import type { Rendered, RenderPlan, Section } from '@haptic/core/contract';
import { applyAnswerSchema } from '@haptic/agent/protocol';
import { BindFailures, refusedBinds } from './bind-failures.ts';
import { withoutBinds } from './without-binds.ts';

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const MAIN = 'haproxy.cfg';

/** A render with one frontend. `binds` are lines behind the word `bind`. */
function renderOf(...binds: readonly string[]): Rendered {
  const frontend = `frontend http\n${binds.map((bind) => `    bind ${bind}\n`).join('')}    use_backend ü\n`;
  const textId = sha256(frontend);
  const stamp = `global\n    setenv HAPTIC_TEXT ${textId}\n`;
  const section = (kind: Section['kind'], text: string): Section => ({
    kind,
    name: kind,
    digest: sha256(text),
    length: Buffer.byteLength(text),
    provenance: { snippet: '', source: '', line: 1, objects: [] },
  });
  const bytes = Buffer.from(stamp + frontend);
  const entry = {
    path: MAIN,
    kind: 'config',
    digest: sha256(stamp + frontend),
    size: bytes.length,
    reloadOnChange: true,
  };
  const plan = {
    id: sha256(`plan ${textId}`),
    releaseId: sha256(`release ${textId}`),
    textId,
    sections: [section('stamp', stamp), section('core', frontend)],
    binds: binds.map((bind) => ({ address: bind.split(' ')[0] })),
    files: [entry],
  } as unknown as RenderPlan;
  return { plan, files: { entries: plan.files, read: () => bytes }, locate: () => undefined };
}

const textOf = ({ files }: Rendered): string => Buffer.from(files.read(MAIN)).toString();
const bindsOf = (rendered: Rendered | undefined): string[] | undefined =>
  rendered?.plan.binds.map(({ address }) => address);
const without = (next: Rendered, address: string, former?: Rendered): Rendered | undefined =>
  withoutBinds(next, new Set([address]), { former, held: former === undefined ? [] : bindsOf(former)! });

test('leaves out a listener, and all digests and lengths match the new text', () => {
  const next = renderOf(':80 name a', ':81 name b');
  const reduced = without(next, ':81')!;
  const text = textOf(reduced);
  expect(text).toBe(
    textOf(next)
      .replace('    bind :81 name b', '# left out: bind :81 name b')
      .replace(next.plan.textId, reduced.plan.textId),
  );
  expect(bindsOf(reduced)).toEqual([':80']);
  const [stamp, frontend] = reduced.plan.sections;
  const bytes = Buffer.from(text);
  expect(bytes.subarray(stamp!.length).toString()).toMatch(/^frontend http\n/);
  expect(frontend).toMatchObject({
    digest: sha256(bytes.subarray(stamp!.length).toString()),
    length: bytes.length - stamp!.length,
  });
  expect(reduced.plan.files).toMatchObject([{ digest: sha256(text), size: bytes.length }]);
  expect(reduced.plan.id).not.toBe(next.plan.id);
  expect(without(renderOf(':80 name a', ':81 name b'), ':81')?.plan.id).toBe(reduced.plan.id);
});

test('a listener that cannot move stays where it was', () => {
  const former = renderOf(':80 name a', ':443 name tls ssl');
  const next = renderOf(':8080 name a', ':443 name tls ssl');
  const reduced = without(next, ':8080', former)!;
  expect(bindsOf(reduced)).toEqual([':443', ':80']);
  expect(textOf(reduced)).toContain('    bind :80 name a\n    bind :443 name tls ssl\n');
});

test('a removed listener is closed, although another one cannot be opened', () => {
  const reduced = without(renderOf(':80 name a', ':82 name c'), ':82', renderOf(':80 name a', ':81 name b'));
  expect(bindsOf(reduced)).toEqual([':80']);
});

test('changes nothing where no listener would remain, or where the former text is unknown', () => {
  expect(without(renderOf(':80 name a'), ':80')).toBeUndefined();
  const next = renderOf(':8080 name a', ':81 name b');
  expect(withoutBinds(next, new Set([':8080']), { former: undefined, held: [':80'] })).toBeUndefined();
  expect(without(next, ':99')).toBe(next);
});

const refusal = (message: string) =>
  applyAnswerSchema.parse({
    outcome: 'rejected',
    stage: 'reload',
    message,
    planId: null,
    generation: 1,
    durationMs: 1,
  });

test('finds the addresses in the errors of HAProxy', () => {
  const next = renderOf('127.0.0.1:8000-8002 name a', ':81 name b');
  const failed = (line: number): string =>
    `[ALERT]    (7) : Binding [haproxy.cfg:${line}] for frontend http: cannot bind socket (Address already in use) for [127.0.0.1:8001]`;
  const summary =
    '[ALERT]    (7) : [haproxy.main()] Some protocols failed to start their listeners! Exiting.';
  expect(refusedBinds(refusal(`${failed(4)}\n${summary}`), next)).toEqual(['127.0.0.1:8000-8002']);
  expect(refusedBinds(refusal(`${failed(4)}\n${failed(5)}`), next)).toEqual(['127.0.0.1:8000-8002', ':81']);
  const other = "[ALERT]    (7) : config : parsing [haproxy.cfg:6] : unknown keyword 'bogus'";
  expect(refusedBinds(refusal(`${failed(4)}\n${other}`), next)).toEqual([]);
  expect(refusedBinds(refusal(other), next)).toEqual([]);
});

test('an address is tried again after growing pauses, which are longer where only HAProxy can test it', () => {
  const failures = new BindFailures();
  const pause = (isTested: boolean, from: number): number => {
    failures.note([':80'], isTested, from);
    let now = from;
    while (failures.at(now).size > 0) now += 10_000;
    return (now - from) / 1_000;
  };
  expect([pause(true, 0), pause(true, 1e6), pause(true, 2e6)]).toEqual([10, 20, 40]);
  expect(pause(false, 3e6)).toBe(80 * 12);
  for (let count = 0; count < 20; count += 1) failures.note([':80'], true, 4e6);
  expect(pause(true, 5e6)).toBe(300);
  failures.note([':80'], true, 6e6);
  failures.bound([':80']);
  expect(failures.at(6e6).size).toBe(0);
});
