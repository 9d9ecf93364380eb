/** Each target of a weighted route has a letter in `weights.map`. */
const letters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';
export const mostTargets = letters.length;
const largestTotal = 1000;

/** Weights as small integers in the same proportion, with a sum of at most about 1000. */
export function shares(weights: readonly number[]): readonly number[] {
  const divisor = weights.reduce(greatestCommonDivisor, 0) || 1;
  const reduced = weights.map((weight) => weight / divisor);
  const total = reduced.reduce((sum, weight) => sum + weight, 0);
  if (total <= largestTotal) return reduced;
  return reduced.map((weight) =>
    weight === 0 ? 0 : Math.max(1, Math.round((weight * largestTotal) / total)),
  );
}

/**
 * Encodes weights for `weights.map` as `<total>|<letters>`, with a letter for each target: the weights 3 and 1 give `4|aaab`. `letters`
 * has the letter of each target, or undefined for weight 0.
 */
export function letterShares(weights: readonly number[]): {
  readonly text: string;
  readonly letters: readonly (string | undefined)[];
} {
  const counts = shares(weights);
  const total = counts.reduce((sum, count) => sum + count, 0);
  const text = counts.map((count, index) => letters.charAt(index).repeat(count)).join('');
  return {
    text: `${total}|${text}`,
    letters: counts.map((count, index) => (count === 0 ? undefined : letters.charAt(index))),
  };
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
