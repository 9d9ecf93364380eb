import { setImmediate, setTimeout } from 'node:timers/promises';

/** Length of one slice of background work, and so the longest that it delays an apply. Milliseconds. */
const SLICE_MS = 0.5;

/** Does long work item by item, and slows down while an apply runs. */
export type InBackground = <T>(items: Iterable<T>, work: (item: T) => void) => Promise<void>;

export function inBackground(applier: { readonly isBusy: boolean }, signal: AbortSignal): InBackground {
  return async (items, work) => {
    let since = performance.now();
    for (const item of items) {
      work(item);
      if (performance.now() - since < SLICE_MS) continue;
      await setImmediate();
      if (applier.isBusy) await setTimeout(5);
      signal.throwIfAborted();
      since = performance.now();
    }
  };
}
