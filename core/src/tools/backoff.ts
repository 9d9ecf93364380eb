/** The first and the longest delay of a back-off, in milliseconds. */
export interface BackoffLimits {
  readonly first: number;
  readonly most: number;
}

/** How long to wait after the n-th failure in a row, n from 1: doubles from `first` up to `most`. */
export function backoff(
  failures: number,
  { first, most }: BackoffLimits = { first: 1_000, most: 60_000 },
): number {
  return Math.min(most, first * 2 ** Math.min(Math.max(0, failures - 1), 30));
}
