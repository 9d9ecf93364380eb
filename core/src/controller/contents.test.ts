import { describe, expect, it } from 'vitest';
import { Cancelled, Refused, RenderError, Retry, type Contents, type Rendered } from '../contract/index.ts';
import type { Evaluation } from '../pipeline/index.ts';
import { fakeClock } from '../testing/fake-clock.ts';
import { memoryContents } from '../../../test/core/memory-contents.ts';
import { FetchedContents, type Evaluate } from './contents.ts';

const request = (key: string) => ({ key, options: {}, place: `main:1:1` });
const rendered = (...keys: readonly string[]) => ({ requests: keys.map(request) }) as unknown as Rendered;

/** A pipeline whose templates read these keys, and that refuses contents that begin with "bad". */
function pipeline(...keys: readonly string[]) {
  const seen: Contents[] = [];
  let broken: Error | undefined;
  const evaluate: Evaluate = async (contents) => {
    seen.push(contents);
    await Promise.resolve();
    if (broken !== undefined) throw broken;
    const bad = keys.find((key) => contents.get(key)?.startsWith('bad') === true);
    const verdict: Evaluation['verdict'] =
      bad === undefined
        ? { kind: 'passed', findings: [] }
        : {
            kind: 'refused',
            findings: [{ judge: 'j', phase: 'haproxy', severity: 'error', message: `${bad} is bad` }],
          };
    return {
      rendered: rendered(...keys),
      verdict,
      haproxy: verdict,
      durations: { renderMs: 1, validationMs: 1 },
    };
  };
  return { evaluate, seen, breakWith: (error: Error | undefined) => (broken = error) };
}

function stage(...keys: readonly string[]) {
  const source = memoryContents();
  const fetched = new FetchedContents(source, clock);
  fetched.setRequests('serving', rendered(...keys));
  return { source, fetched, ...pipeline(...keys) };
}

/** As the loop does it. Returns whether something was accepted. */
async function validate(fetched: FetchedContents, evaluate: Evaluate): Promise<boolean> {
  return fetched.settle(await fetched.validate(evaluate));
}

const entries = (contents: Contents): Record<string, string> => Object.fromEntries(contents);
const never = new AbortController().signal;
const clock = fakeClock();

describe('fetched contents', () => {
  it('of a candidate are pending once the serving configuration requests them, too', () => {
    const { source, fetched } = stage();
    fetched.setRequests('candidate', rendered('a'));
    source.bring('a', 'one');
    expect(fetched.hasPending).toBe(false);
    fetched.setRequests('serving', rendered('a'));
    expect(fetched.hasPending).toBe(true);
  });

  it('of a candidate stay wanted while a successor is validated beside it', async () => {
    const { source, fetched, evaluate } = stage();
    fetched.setRequests('candidate', rendered('a'));
    await fetched.evaluateCandidate(evaluate, never, 'successor');
    expect(source.wanted).toHaveLength(1);
  });

  it('are not requested by a candidate that is called off', async () => {
    const source = memoryContents();
    const fetched = new FetchedContents(source, clock);
    const off = new AbortController();
    const first = fetched.evaluateCandidate(pipeline('a').evaluate, off.signal);
    off.abort();
    await expect(first).rejects.toThrow(Cancelled);
    expect(source.wanted).toEqual([]);
  });

  it('are judged only while one is pending', async () => {
    const { fetched, evaluate, seen } = stage('a');
    expect(await validate(fetched, evaluate)).toBe(false);
    expect(await validate(new FetchedContents(undefined, clock), evaluate)).toBe(false);
    expect(seen).toEqual([]);
  });

  it('are accepted when all validators pass a render with them', async () => {
    const { source, fetched, evaluate } = stage('a', 'b');
    source.bring('a', 'one');
    source.bring('b', 'two');
    expect(await validate(fetched, evaluate)).toBe(true);
    expect(entries(fetched.accepted)).toEqual({ a: 'one', b: 'two' });
    expect(source.pending().size).toBe(0);
  });

  it('stay accepted when a newer one is refused, which is not judged again', async () => {
    const { source, fetched, evaluate, seen } = stage('a');
    source.bring('a', 'one');
    await validate(fetched, evaluate);
    source.bring('a', 'bad');
    expect(await validate(fetched, evaluate)).toBe(false);
    expect(entries(fetched.accepted)).toEqual({ a: 'one' });
    expect(source.refused).toEqual(['a=bad']);
    const tries = seen.length;
    await validate(fetched, evaluate);
    expect(seen).toHaveLength(tries);
    source.bring('a', 'mended');
    expect(await validate(fetched, evaluate)).toBe(true);
  });

  it('are judged one by one, so that a bad one does not block others', async () => {
    const { source, fetched, evaluate } = stage('a', 'b', 'c');
    source.bring('a', 'one');
    source.bring('b', 'bad');
    source.bring('c', 'three');
    expect(await validate(fetched, evaluate)).toBe(true);
    expect(entries(fetched.accepted)).toEqual({ a: 'one', c: 'three' });
    expect(source.refused).toEqual(['b=bad']);
  });

  it.each([
    ['an interrupted judge', new Retry('no verdict')],
    ['a render that is refused without it as well', new Refused('an object is bad')],
  ])('stay pending after %s', async (_name, error) => {
    const { source, fetched, evaluate, breakWith } = stage('a');
    source.bring('a', 'one');
    breakWith(error);
    expect(await fetched.validate(evaluate)).toEqual({ refused: [], undecided: error });
    expect(source.refused).toEqual([]);
    expect(source.pending().size).toBe(1);
    breakWith(undefined);
    expect(await validate(fetched, evaluate)).toBe(true);
  });

  it('stay pending when their validation is called off', async () => {
    const { source, fetched, evaluate, breakWith } = stage('a');
    source.bring('a', 'one');
    breakWith(new Cancelled());
    await expect(validate(fetched, evaluate)).rejects.toThrow(Cancelled);
    expect(source.pending().size).toBe(1);
    expect(source.refused).toEqual([]);
  });

  it('of a candidate are not judged with the serving configuration', async () => {
    const { source, fetched, evaluate, seen } = stage('a');
    fetched.setRequests('candidate', rendered('b'));
    source.bring('b', 'two');
    expect(await validate(fetched, evaluate)).toBe(false);
    expect(seen).toEqual([]);
    expect(source.wanted).toEqual(['b', 'a']);
  });
});

describe('the requests of renders', () => {
  it('are fetched until a complete render lacks them', () => {
    const { source, fetched } = stage('a');
    fetched.addRequests(
      'serving',
      new RenderError({ where: '', message: '' }, [], { requests: [request('b')] }),
    );
    expect(source.wanted).toEqual(['a', 'b']);
    fetched.addRequests('serving', new Refused('no render'));
    expect(source.wanted).toEqual(['a', 'b']);
    fetched.setRequests('serving', rendered('b'));
    expect(source.wanted).toEqual(['b']);
    fetched.setRequests('candidate', {});
    fetched.setRequests('serving', {});
    expect(source.wanted).toEqual([]);
  });

  it('are not validated before all validators passed a render with them', async () => {
    const { source, fetched, evaluate } = stage('a');
    source.accept(new Map([['a', 'kept from the last run']]));
    expect(fetched.isUnvalidated(rendered('a'), fetched.accepted)).toBe(true);
    expect(fetched.isUnvalidated(rendered(), fetched.accepted)).toBe(false);
    fetched.passed(rendered('a'), fetched.accepted);
    expect(fetched.isUnvalidated(rendered('a'), fetched.accepted)).toBe(false);
    source.bring('a', 'new');
    await validate(fetched, evaluate);
    expect(fetched.isUnvalidated(rendered('a'), fetched.accepted)).toBe(false);
  });
});

describe('the first render of a configuration', () => {
  it('waits for the first attempt to fetch its contents, which are accepted with the configuration', async () => {
    const source = memoryContents();
    const fetched = new FetchedContents(source, clock);
    const { evaluate, seen } = pipeline('a');
    source.attempt = async (keys) => keys.forEach((key) => source.bring(key, 'one'));
    const passed = await fetched.evaluateCandidate(evaluate, never);
    expect(seen.map(entries)).toEqual([{}, { a: 'one' }]);
    expect(entries(fetched.accepted)).toEqual({});
    fetched.adopt(passed.evaluation, passed.contents);
    expect(entries(fetched.accepted)).toEqual({ a: 'one' });
    expect(fetched.isUnvalidated(rendered('a'), fetched.accepted)).toBe(false);
  });

  it('goes on without contents that cannot be fetched', async () => {
    const { evaluate, seen } = pipeline('a');
    const passed = await new FetchedContents(memoryContents(), clock).evaluateCandidate(evaluate, never);
    expect(passed.contents.size).toBe(0);
    expect(seen).toHaveLength(1);
  });

  it('is repeated while templates request more contents', async () => {
    const source = memoryContents();
    const fetched = new FetchedContents(source, clock);
    source.attempt = async (keys) => keys.forEach((key) => source.bring(key, key));
    const critical: Evaluate = async (contents) => {
      await Promise.resolve();
      const asked: string[] = [];
      for (const key of ['a', 'b', 'c']) {
        asked.push(key);
        if (!contents.has(key)) {
          throw new RenderError({ where: '', message: key }, [], { requests: asked.map(request) });
        }
      }
      return {
        rendered: rendered(...asked),
        verdict: { kind: 'passed', findings: [] },
        haproxy: { kind: 'passed', findings: [] },
        durations: { renderMs: 1, validationMs: 1 },
      };
    };
    expect(entries((await fetched.evaluateCandidate(critical, never)).contents)).toEqual({
      a: 'a',
      b: 'b',
      c: 'c',
    });
    source.attempt = async () => {};
    const other = new FetchedContents(memoryContents(), clock);
    await expect(other.evaluateCandidate(critical, never)).rejects.toThrow(RenderError);
  });

  it('waits for contents only briefly while another configuration serves', async () => {
    const source = memoryContents();
    const fetched = new FetchedContents(source, clock);
    const serving = pipeline();
    const { evaluation, contents } = await fetched.evaluateCandidate(serving.evaluate, never);
    fetched.adopt(evaluation, contents);
    source.attempt = () => new Promise(() => {});
    const passed = fetched.evaluateCandidate(pipeline('a').evaluate, never);
    await clock.advance(2_000);
    expect((await passed).contents.size).toBe(0);
  });

  it('uses the accepted content, not a newer one that is pending', async () => {
    const { source, fetched, evaluate, seen } = stage('a');
    source.accept(new Map([['a', 'good']]));
    source.bring('a', 'bad');
    await fetched.evaluateCandidate(evaluate, never);
    expect(seen.map(entries)).toEqual([{ a: 'good' }]);
  });
});
