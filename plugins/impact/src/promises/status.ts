import type { KubeObject, MergedConfig, PluginContext } from '@haptic/core/contract';
import { collectionPath, CONFIG_NAME, isApiError, KUBE, listAll } from '@haptic/kube';
import { mergeConditions, type DeclaredCondition, type PluginStatus } from '@haptic/publish';
import type { Result } from './answers.ts';
import { shortList } from './breaches.ts';
import { isOverridden, PROMISE_KIND } from './kind.ts';
import { MOST_OF_HOST, MOST_OF_NAMESPACE, readPromise, type Promised } from './promised.ts';

type Condition = Pick<DeclaredCondition, 'status' | 'reason' | 'message'>;
type Live = Readonly<Record<string, unknown>>;

export const TOO_MANY = {
  state: 'TooMany',
  message: `the namespace has more than ${MOST_OF_HOST} requests about this host, or ${MOST_OF_NAMESPACE} in all`,
} as const;

/** The first that a request has is the reason of the condition. */
const REASONS = ['Broken', 'NotServed', 'TooMany', 'Undecided'] as const;

/** The condition `Holds` of a promise. */
function conditionOf(object: KubeObject, resultOf: (promised: Promised) => Result | undefined): Condition {
  const { requests, problem } = readPromise(object);
  if (problem !== undefined) return { status: 'False', reason: 'Invalid', message: problem };
  const open = requests.flatMap((promised) => {
    const result = resultOf(promised) ?? TOO_MANY;
    return result.state === 'Holds' ? [] : { ...result, text: promised.text.slice(0, 500) };
  });
  const reason = REASONS.find((one) => open.some(({ state }) => state === one));
  const count = `${requests.length - open.length} of ${requests.length} requests hold`;
  return {
    status: reason === undefined ? 'True' : reason === 'Undecided' ? 'Unknown' : 'False',
    reason: reason ?? 'Holds',
    message: [
      count,
      ...shortList(open.map(({ text, message }) => `${text}: ${message.slice(0, 1000)}`)),
    ].join('; '),
  };
}

/** Several installations may watch one promise. One that serves nothing of it leaves the status to the others. */
export function statusOf(
  object: KubeObject,
  resultOf: (promised: Promised) => Result | undefined,
  {
    config,
    installation,
    lost,
  }: { readonly config: MergedConfig; readonly installation: string; readonly lost: readonly number[] },
): PluginStatus {
  const found = conditionOf(object, resultOf);
  const overridden = isOverridden(config, object) ? "; the operator's config overrides this promise" : '';
  const condition = { type: 'Holds', ...found, message: found.message + overridden };
  const isForeign = readPromise(object).requests.every(
    (promised) => resultOf(promised)?.state === 'NotServed',
  );
  const holding = readPromise(object).requests.flatMap((promised, index) =>
    resultOf(promised)?.state === 'Holds' ? index : [],
  );
  return {
    object,
    content: JSON.stringify([condition, holding, lost]),
    fields(live, { generation, time }) {
      const conditions = (live['conditions'] ?? []) as readonly Live[];
      const isCurrent = conditions.some(({ observedGeneration }) => observedGeneration === generation);
      if (isForeign && isCurrent && live['installation'] !== installation) return {};
      const ours = [{ ...condition, observedGeneration: generation }];
      return {
        installation,
        holding,
        ...((lost.length > 0 || 'lost' in live) && { lost }),
        conditions: mergeConditions(conditions, ours, new Set(), time) ?? conditions,
      };
    },
  };
}

export function installationOf({ tryUse }: PluginContext): string {
  return `${tryUse(KUBE)?.namespace}/${tryUse(CONFIG_NAME)}`;
}

interface WrittenStatus {
  readonly installation?: string;
  readonly holding?: readonly number[];
  readonly lost?: readonly number[];
  readonly conditions?: readonly DeclaredCondition[];
}

/** The requests that hold in this installation, and those that have stopped holding. */
export type WrittenResults = ReadonlyMap<Promised, 'holding' | 'lost'>;

/** What the statuses in the cluster say. The watch leaves statuses out. */
export async function writtenResults(
  context: PluginContext,
  objects: readonly KubeObject[],
  signal: AbortSignal,
): Promise<WrittenResults> {
  const results = new Map<Promised, 'holding' | 'lost'>();
  const byUid = new Map(objects.map((object) => [object.metadata.uid, object]));
  const note = (item: object): undefined => {
    const { metadata, status = {} } = item as KubeObject;
    const { installation, conditions = [], ...positions } = status as WrittenStatus;
    const object = byUid.get(metadata.uid);
    if (object === undefined || installation !== installationOf(context)) return;
    if (conditions[0]?.observedGeneration !== object.metadata.generation) return;
    const { requests } = readPromise(object);
    for (const result of ['lost', 'holding'] as const)
      for (const promised of (positions[result] ?? []).flatMap((index) => requests[index] ?? []))
        results.set(promised, result);
  };
  const resource = { ...PROMISE_KIND, resource: PROMISE_KIND.plural, namespaced: true };
  const paths = new Set(objects.map(({ metadata }) => collectionPath(resource, metadata.namespace)));
  const list = (path: string) =>
    listAll(context.use(KUBE).api, { path, pageSize: 500, timeout: 30_000 }, note, signal);
  try {
    await list(collectionPath(resource, undefined));
  } catch (error) {
    if (!isApiError(error, 403)) throw error;
    for (const path of paths) await list(path);
  }
  return results;
}
