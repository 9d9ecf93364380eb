/** Calls `work` for each item, and yields to the event loop about every millisecond, so that deployments are not delayed. */
export async function inSlices<T>(items: Iterable<T>, work: (item: T) => void): Promise<void> {
  let [count, since] = [0, performance.now()];
  for (const item of items) {
    work(item);
    if (++count % 16 !== 0 || performance.now() - since < 1) continue;
    await new Promise((resolve) => setImmediate(resolve));
    since = performance.now();
  }
}
