import type { WatchContent, PluginContext } from '@haptic/core/contract';
import { Backoff, collectionPath, isApiError, type KubeApi, type Resource } from '@haptic/kube';

export interface AbsenceOptions extends Pick<PluginContext, 'clock' | 'log'> {
  readonly api: KubeApi;
  /** Name of the watch, for logs. */
  readonly name: string;
  readonly watch: WatchContent;
  /** The kind's last entry in API discovery; undefined if it never had one, or was already confirmed gone. */
  readonly served: Resource | undefined;
}

const BACKOFF = { first: 500, most: 30_000 };
const TIMEOUT_MS = 10_000;

/**
 * Resolves when the server answers 404 for every version of a kind that discovery does not list. Discovery alone is no proof: an API server
 * that starts lists fewer kinds until it has read all definitions.
 * @throws Cancelled when the signal aborts
 */
export async function confirmAbsence(parts: AbsenceOptions, signal: AbortSignal): Promise<void> {
  const { name, clock, log } = parts;
  const backoff = new Backoff({ ...BACKOFF, random: Math.random });
  for (;;) {
    let why: unknown = 'its collection is there';
    try {
      if (await isAbsent(parts, signal)) return;
    } catch (error) {
      signal.throwIfAborted();
      why = error;
    }
    const fields = { watch: name, why, failures: backoff.failures };
    if (backoff.failures === 1) log.warn(fields, 'a kind is not listed by the API server, its objects stay');
    else log.debug(fields, 'a kind is not listed by the API server, its objects stay');
    await clock.sleep(backoff.next(why), signal);
  }
}

async function isAbsent({ api, watch, served }: AbsenceOptions, signal: AbortSignal): Promise<boolean> {
  const { apiVersions, resources, namespaces } = watch;
  // Query a watched namespace: with RBAC for single namespaces, a cluster-wide list gets 403 whether or not the kind exists.
  const namespace = served?.namespaced === false ? undefined : namespaces[0];
  for (const apiVersion of apiVersions) {
    const path = collectionPath({ apiVersion, resource: resources, kind: '', namespaced: true }, namespace);
    try {
      await api.json({ path, query: { limit: '1' }, timeout: TIMEOUT_MS, signal });
      return false;
    } catch (error) {
      // Treat a 403 for a kind that was never served as absence: RBAC roles seldom cover kinds that are not installed.
      const isUnreadable = served === undefined && isApiError(error, 403);
      if (!isUnreadable && !isApiError(error, 404)) throw error;
    }
  }
  return true;
}
