import { createHash, hash } from 'node:crypto';

/** Computes the digests of plans and configurations with Node.js. */
export function sha256(data: string | Uint8Array): string {
  return hash('sha256', data, 'hex');
}

/** Lower-case hex SHA-256 of bytes, or of a text as UTF-8. Injected into code that must not depend on a platform. */
export type Hash = (data: string | Uint8Array) => string;

/** Starts an incremental SHA-256, for data that arrives in parts. */
export const startSha256 = (): ReturnType<typeof createHash> => createHash('sha256');
