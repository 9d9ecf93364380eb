import { randomBytes } from 'node:crypto';
import type { GlobalInput } from '@haptic/core/contract';
import { sharedSecretOf } from '../../../certificates/tls-resolver.ts';

/** The former, the present and the next key. All pods know the next one before any signs with it. */
const KEYS = /^([A-Za-z0-9+/]{43}=)\n([A-Za-z0-9+/]{43}=)\n([A-Za-z0-9+/]{43}=)\n?$/;

let ofProcess: string | undefined;

/**
 * The keys from which each login derives its own, between commas; the first one signs. They come from `logins` in the Secret of
 * `settings.ssl.sharedSecret`. Without it, sessions last as long as this process.
 */
export function masterKeys(input: GlobalInput): string {
  const encoded = (sharedSecretOf(input)?.['data'] as Record<string, unknown> | undefined)?.['logins'];
  const [, former, present, next] =
    KEYS.exec(typeof encoded === 'string' ? Buffer.from(encoded, 'base64').toString() : '') ?? [];
  return present ? [present, former, next].join() : (ofProcess ??= randomBytes(32).toString('base64'));
}
