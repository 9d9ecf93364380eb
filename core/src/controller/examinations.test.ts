import { describe, expect, it } from 'vitest';
import { MAIN_CONFIG, type Candidate, type Deployment } from '../contract/index.ts';
import { controllerHarness, ingress, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';

async function change(harness: Harness, spec: unknown): Promise<void> {
  harness.source.spec = spec;
  harness.source.changed();
  await harness.clock.advance(500);
  await harness.settle();
}

/** The configuration's name and its backends. */
function shown({ rendered }: Pick<Deployment, 'rendered'>): string {
  const text = new TextDecoder().decode(rendered.files.read(MAIN_CONFIG));
  return [/^# (\S+) \d/m.exec(text)![1], ...Object.keys(rendered.plan.backends)].join(' ');
}

const sent = (harness: Harness): string[] => harness.fleet.deployments.map(shown);
const validatedConfig = ({ config }: Candidate): string => config.haproxyConfig.template;

/** Puts an Ingress and lets the debounce pass. */
async function put(harness: Harness, name: string): Promise<void> {
  harness.source.put('ingresses', ingress(name));
  await harness.settle();
  await harness.clock.advance(50);
  await harness.settle();
}

/** A controller that serves, and a change of its configuration that one validator does not answer about before `answer`. */
async function examining(kind: 'judge' | 'external' | 'custom' = 'external') {
  const harness = await controllerHarness(
    ({ source }) => void (source.objects['ingresses'] = [ingress('one')]),
  );
  const { promise, resolve: answer } = Promise.withResolvers<void>();
  harness[kind] = async (candidate) => {
    if (validatedConfig(candidate) === 'second') await promise;
  };
  await change(harness, rigSpec('second'));
  expect(harness.told).not.toContain('accepted second');
  return { harness, answer };
}

/** Likewise; `next` answers once, and then waits until the validator is asked again. */
async function questioned() {
  const { harness, answer } = await examining();
  let answerNext = answer;
  const next = async (): Promise<void> => {
    const { promise, resolve } = Promise.withResolvers<void>();
    harness.external = async (candidate, _findings, signal, { caller }) => {
      signal.addEventListener('abort', () => resolve(), { once: true });
      if (caller === 'load-gate' && validatedConfig(candidate) === 'second') await promise;
    };
    answerNext();
    answerNext = resolve;
    await harness.settle();
  };
  return { harness, next };
}

describe('while a configuration is judged', () => {
  it.each(['judge', 'external', 'custom'] as const)(
    'changes of objects go out with the one that serves, though a %s does not answer',
    async (kind) => {
      const { harness, answer } = await examining(kind);
      await using _ = harness;
      await put(harness, 'two');
      await put(harness, 'three');
      expect(sent(harness)).toEqual(['x one', 'x one two', 'x one three two']);
      expect(harness.controller.status()).toMatchObject({
        phase: 'serving',
        gate: { state: 'open', pending: [] },
      });
      answer();
    },
  );

  it('what went out meanwhile is in the first render of the new one, and that is judged as well', async () => {
    const { harness, answer } = await examining();
    await using _ = harness;
    await put(harness, 'two');
    const judged: string[] = [];
    harness.judge = async (candidate, _findings, _signal, { caller }) => {
      if (caller === 'load-gate') judged.push(shown(candidate));
    };
    answer();
    await harness.settle();
    expect(harness.told).toContain('accepted second');
    expect(judged.at(-1)).toBe('second one two');
    expect(sent(harness)).toEqual(['x one', 'x one two', 'second one two']);
  });

  it('it does not come to serve where it refuses what was accepted meanwhile', async () => {
    const { harness, answer } = await examining();
    await using _ = harness;
    await put(harness, 'two');
    harness.judge = async (candidate, findings) => {
      const isBad = validatedConfig(candidate) === 'second' && shown(candidate).includes('two');
      if (isBad) findings.add({ severity: 'error', message: 'no two' });
    };
    answer();
    await harness.settle();
    expect(harness.told.at(-1)).toBe('rejected judge: no two');
    expect(sent(harness)).toEqual(['x one', 'x one two']);
    expect(harness.controller.status().config?.haproxyConfig.template).toBe('x');
  });

  it('a newer one calls it off, and nobody is told of it', async () => {
    const { harness, answer } = await examining();
    await using _ = harness;
    await change(harness, rigSpec('third'));
    await harness.clock.advance(1_000);
    await harness.settle();
    expect(harness.told).toContain('accepted third');
    answer();
    await harness.settle();
    expect(harness.told.filter((line) => /^(?:accepted|rejected)/.test(line))).toEqual([
      'accepted x',
      'accepted third',
    ]);
    expect(harness.controller.status().problem).toBeUndefined();
  });

  it('once more, that holds up nothing either, and a newer one calls it off as well', async () => {
    const { harness, next } = await questioned();
    await using _ = harness;
    await put(harness, 'two');
    await next();
    await put(harness, 'three');
    expect(sent(harness)).toEqual(['x one', 'x one two', 'x one three two']);
    await change(harness, rigSpec('third'));
    await harness.clock.advance(1_000);
    await harness.settle();
    expect(harness.told).toContain('accepted third');
    expect(sent(harness).at(-1)).toBe('third one three two');
  });

  it('again and again, changes wait for the last time, so that it comes to serve', async () => {
    const { harness, next } = await questioned();
    await using _ = harness;
    for (const names of ['a', 'a b', 'a b c', 'a b c d']) {
      await put(harness, names.at(-1)!);
      expect(sent(harness).at(-1)).toBe(`x ${names} one`);
      await next();
    }
    await put(harness, 'e');
    expect(sent(harness).at(-1)).toBe('x a b c d one');
    await next();
    await put(harness, 'f');
    expect(harness.told).toContain('accepted second');
    expect(sent(harness).slice(-4)).toEqual([
      'x a b c d one',
      'second a b c d one',
      'second a b c d e one',
      'second a b c d e f one',
    ]);
  });

  it('for the last time, a newer one calls it off as well', async () => {
    const { harness, next } = await questioned();
    await using _ = harness;
    for (const name of ['a', 'b', 'c', 'd']) {
      await put(harness, name);
      await next();
    }
    await change(harness, rigSpec('third'));
    await harness.clock.advance(1_000);
    await harness.settle();
    expect(harness.told).toContain('accepted third');
    expect(harness.told.filter((line) => line.startsWith('rejected'))).toEqual([]);
  });

  it('the end of the process waits for its end, which comes in a moment', async () => {
    const { harness, answer } = await examining();
    await using _ = harness;
    let isStopped = false;
    const stopped = harness.stop().then(() => (isStopped = true));
    await harness.settle();
    expect(isStopped).toBe(false);
    await harness.clock.advance(1_000);
    await stopped;
    answer();
    expect(harness.told).not.toContain('accepted second');
  });
});

it('without a debounce, the loop rests when an object changes during the first validation', async () => {
  const { promise, resolve: answer } = Promise.withResolvers<void>();
  await using harness = await controllerHarness((made) => {
    made.source.spec = rigSpec('x', { controller: { debounce: '0s' } });
    made.judge = () => promise;
  });
  // Each round of the loop reads the term. Stop a spinning loop, which would block this test, too.
  const { current } = harness.term;
  let reads = 0;
  const get = (): typeof current => {
    if (++reads === 100) void harness.stop();
    return current;
  };
  Object.defineProperty(harness.term, 'current', { get });
  await put(harness, 'one');
  answer();
  expect(reads).toBeLessThan(100);
  await harness.settle();
  await harness.clock.advance(50);
  await harness.settle();
  expect(sent(harness).at(-1)).toBe('x one');
});
