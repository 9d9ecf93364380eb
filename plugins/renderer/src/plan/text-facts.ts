import type { Digest } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';

export interface TextFacts {
  readonly digest: Digest;
  /** Length in bytes as UTF-8. */
  readonly length: number;
}

const encoder = new TextEncoder();

export function encoded(text: string): Uint8Array {
  return encoder.encode(text);
}

export function byteLength(text: string): number {
  return /[^\0-\x7f]/.test(text) ? encoded(text).length : text.length;
}

export function factsOf(text: string): TextFacts {
  return { digest: sha256(text), length: byteLength(text) };
}
