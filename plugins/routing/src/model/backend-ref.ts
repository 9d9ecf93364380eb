import type { BackendFeatures } from '../features/backend-model.ts';

/** Identifies a backend. Routes with equal references share its health checks, connections and queue. */
export interface BackendRef {
  readonly namespace: string;
  readonly service: string;
  /** The Service's port number. */
  readonly port: number;
  /** A name that templates see as `backend.profile` in the `profile-*` snippets; empty by default. */
  readonly profile?: string;
  /** Further keywords of all server lines, such as `proto h2`. */
  readonly serverKeywords?: readonly string[];
  readonly features?: BackendFeatures;
}
