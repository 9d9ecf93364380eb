import { sha256 } from '@haptic/core/tools';

/** The metadata of a file that goes into the checksum of a file set. */
export interface FileFacts {
  readonly path: string;
  readonly digest: string;
  readonly size: number;
  readonly kind: string;
  readonly reloadOnChange: boolean;
}

const MODULUS = 1n << 256n;

/**
 * A digest of a set: the sum of the digests of its files. A changed file costs one addition and one subtraction, however large the set.
 * It detects errors between two sides that trust each other; it does not withstand an attacker who looks for collisions.
 */
export type FileSetSum = bigint;

const EMPTY_SUM: FileSetSum = 0n;

function numberOf({ path, digest, size, kind, reloadOnChange }: FileFacts): bigint {
  return BigInt(`0x${sha256(JSON.stringify([path, digest, size, kind, reloadOnChange]))}`);
}

export function withFile(sum: FileSetSum, file: FileFacts): FileSetSum {
  return (sum + numberOf(file)) % MODULUS;
}

export function withoutFile(sum: FileSetSum, file: FileFacts): FileSetSum {
  return (sum + MODULUS - numberOf(file)) % MODULUS;
}

/** The checksum of a file set, independent of the order of the files. */
export function sumOf(files: Iterable<FileFacts>): FileSetSum {
  let sum = EMPTY_SUM;
  for (const file of files) sum = withFile(sum, file);
  return sum;
}

/** Formats the checksum of a file set for an apply request. */
export function fileSetDigest(sum: FileSetSum): string {
  return sum.toString(16).padStart(64, '0');
}
