/** Binary search: the index of the first item of a sorted list that is not below the wanted one. */
export function partitionPoint<T>(items: readonly T[], isBelow: (item: T) => boolean): number {
  let low = 0;
  for (let high = items.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (isBelow(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
