import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@haptic/core/contract';
import { ApiError, configResource, getObject, type KubeApi } from '@haptic/kube';
import { conditionsOf, mergeConditions, timestamp } from '../conditions/merge-conditions.ts';
import { shorten } from '../shorten.ts';
import { writeStatus } from '../writing/write-status.ts';
import type { Pass } from '../writing/writer.ts';
import type { ConfigVerdict } from './verdict.ts';

const TYPE = 'Validated';
const LONGEST_MESSAGE = 4_000;

export interface ConfigStatusOptions {
  readonly api: KubeApi;
  readonly wall: () => number;
  readonly onNewVerdict: (verdict: ConfigVerdict) => void;
}

/** Writes the latest validation result into the status of the HAProxyTemplateConfig. */
export class ConfigStatusWriter {
  readonly #options: ConfigStatusOptions;
  /** The verdict of a status update that may have been applied, even without a response. `onNewVerdict` is still to be called for it. */
  #sent: ConfigVerdict | undefined;

  constructor(parts: ConfigStatusOptions) {
    this.#options = parts;
  }

  /**
   * Writes the verdict, unless the status has it or is about a later generation, or the config was replaced by another object of the same
   * name.
   */
  async write(verdict: ConfigVerdict, { signal }: Pick<Pass, 'signal'>): Promise<void> {
    const { api, wall, onNewVerdict } = this.#options;
    const { namespace, name, uid } = verdict.version;
    const key = { resource: configResource, namespace, name };
    const live = await getObject(api, key, { signal });
    const status = live?.metadata.uid === uid ? statusToWrite(verdict, live, wall()) : undefined;
    if (live !== undefined && status !== undefined) {
      this.#sent = verdict;
      try {
        if (!(await writeStatus(api, key, live, status, signal))) this.#sent = undefined;
      } catch (error) {
        if (error instanceof ApiError) this.#sent = undefined;
        throw error;
      }
    }
    if (this.#sent === verdict) onNewVerdict(verdict);
    this.#sent = undefined;
  }
}

/** Undefined if the status has the verdict already, or a newer one. */
function statusToWrite(
  { version: { generation }, reason, errors }: ConfigVerdict,
  live: KubeObject,
  wall: number,
): object | undefined {
  const { observedGeneration } = (live['status'] ?? {}) as { readonly observedGeneration?: unknown };
  if (typeof observedGeneration === 'number' && observedGeneration > generation) return undefined;
  const isValid = errors.length === 0;
  const own = {
    type: TYPE,
    status: reason === 'ValidationSucceeded' ? ('True' as const) : ('False' as const),
    observedGeneration: generation,
    reason,
    message: shorten(isValid ? 'this version serves' : errors.join('\n'), LONGEST_MESSAGE),
  };
  const before = conditionsOf(live);
  const conditions = mergeConditions(before, [own], new Set(), timestamp(wall)) ?? before;
  const status = { observedGeneration: generation, conditions };
  if (isDeepStrictEqual(live['status'], isValid ? status : { ...status, errors })) return undefined;
  // In a merge patch, null removes the previous errors.
  return { ...status, errors: isValid ? null : errors };
}
