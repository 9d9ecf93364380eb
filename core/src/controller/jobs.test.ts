import { describe, expect, it } from 'vitest';
import { fakeClock, type FakeClock } from '../testing/fake-clock.ts';
import { Jobs, type JobOptions } from './jobs.ts';
import { WorkQueue } from './work-queue.ts';

const { signal } = new AbortController();

function start(clock: FakeClock = fakeClock()) {
  const queue = new WorkQueue(clock);
  const jobs = new Jobs(queue);
  const results: string[] = [];
  /** A job that reports how it ended. */
  const reporting = (name: string, run: JobOptions<void>['run']): JobOptions<void> => ({
    signal,
    run,
    done: () => ({ [(results.push(`${name} done`), 'pods')]: 1 }),
    failed: ({ message }) => ({ [(results.push(`${name} failed: ${message}`), 'pods')]: 1 }),
  });
  /** Handles all results that are there. */
  const handle = async (): Promise<void> => {
    await clock.advance(0);
    queue.post(() => ({}));
    for (const result of (await queue.take(signal)).results) result();
  };
  return { clock, jobs, results, reporting, handle };
}

describe('a job', () => {
  it('posts one result, which is handled in the loop', async () => {
    const { jobs, results, reporting, handle } = start();
    jobs.start(
      'load',
      reporting('a', async () => {}),
    );
    jobs.start(
      'load',
      reporting('b', () => Promise.reject(new Error('no'))),
    );
    expect(jobs.isRunning('load')).toBe(true);
    await jobs.idle();
    expect([jobs.isRunning('load'), results]).toEqual([false, []]);
    await handle();
    expect(results).toEqual(['a done', 'b failed: no']);
  });

  it('that is called off posts nothing, also when its result waits already', async () => {
    const { clock, jobs, results, reporting, handle } = start();
    jobs.start(
      'load',
      reporting('slow', (off) => clock.sleep(100, off)),
    );
    jobs.cancel('load');
    expect(jobs.isRunning('load')).toBe(false);
    const term = new AbortController();
    jobs.start('render', { ...reporting('of a term', async () => {}), signal: term.signal });
    await jobs.idle();
    term.abort();
    await handle();
    expect(results).toEqual([]);
  });

  it('is waited for at the end, called off or not', async () => {
    const { jobs, reporting } = start();
    const { promise, resolve } = Promise.withResolvers<void>();
    jobs.start(
      'load',
      reporting('stubborn', () => promise),
    );
    jobs.cancel('load');
    let isIdle = false;
    const idle = jobs.idle().then(() => (isIdle = true));
    await Promise.resolve();
    expect(isIdle).toBe(false);
    resolve();
    await idle;
  });
});
