// Loaded into the controller. On SIGUSR2 it prints the figures since the last signal. TypeScript's loader would add to them.
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';

/** A step is measured from tick to tick, so it may be this much too long. */
const TICK_MS = 5;

function times() {
  const { user, system } = process.threadCpuUsage();
  return { cpu: (user + system) / 1000, wall: performance.now() };
}

let [last, stepMs, delayMs, liveBytes] = [times(), 0, 0, 0];

setInterval(() => {
  const now = times();
  stepMs = Math.max(stepMs, now.cpu - last.cpu);
  delayMs = Math.max(delayMs, now.wall - last.wall - TICK_MS);
  last = now;
}, TICK_MS).unref();

new PerformanceObserver((list) => {
  if (list.getEntries().some(({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR))
    liveBytes = getHeapStatistics().used_heap_size;
}).observe({ type: 'gc' });

process.on('SIGUSR2', () => {
  process.stderr.write(`probe ${JSON.stringify({ stepMs, delayMs, liveBytes })}\n`);
  [stepMs, delayMs] = [0, 0];
});
