import { z } from '@haptic/core/contract';

/** Identifies the program. Equal for equal sources on all platforms. */
export interface BuildFacts {
  readonly version: string;
  /** SHA-256 of the program's files. */
  readonly sourceHash: string;
}

/** The address of the server. For port 0 it has the chosen port. */
export interface Listening {
  readonly host: string;
  readonly port: number;
}

export const options = z.strictObject({
  /** All interfaces, so that probes reach the server. `/debug` only answers on loopback. */
  host: z.string().min(1).default('0.0.0.0'),
  port: z.int().min(0).max(65_535).default(8080),
  /** Returns the program's version and source hash. Called when the first configuration is accepted, or at an earlier `/build` request. */
  build: z.custom<() => Promise<BuildFacts>>((value) => typeof value === 'function').optional(),
  debug: z
    .strictObject({
      enabled: z.boolean().default(true),
      /** Adds heap snapshots and CPU profiles. A snapshot contains all data in memory, including private keys. */
      memory: z.boolean().default(false),
    })
    .prefault({}),
  onListening: z.custom<(address: Listening) => void>((value) => typeof value === 'function').optional(),
});
