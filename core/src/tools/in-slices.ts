/** Does background work for each item, and lets the event loop run after each millisecond. A change needs many of its turns. */
export async function inSlices<T>(items: Iterable<T>, work: (item: T) => void): Promise<void> {
  let [count, since] = [0, performance.now()];
  for (const item of items) {
    work(item);
    if (++count % 16 !== 0 || performance.now() - since < 1) continue;
    await new Promise((resolve) => setImmediate(resolve));
    since = performance.now();
  }
}
