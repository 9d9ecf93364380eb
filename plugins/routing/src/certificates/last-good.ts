import type { KubeObject, WatchView } from '@haptic/core/contract';
import { readKeyPair } from './key-pair.ts';

/** Finds the last valid revision of an invalid Secret. */
export type LastGood = (invalid: KubeObject) => KubeObject | undefined;

/**
 * Creates the lookup for the last valid revision of an invalid TLS Secret.
 * @param served The Secrets of the last accepted render, so that a certificate from a test or dry run never becomes a fallback.
 */
export function lastGoodIn(served: () => WatchView | undefined): LastGood {
  const replacements = new WeakMap<KubeObject, KubeObject | undefined>();
  const find: LastGood = ({ metadata: { namespace = '', name, uid } }) => {
    const before = served()?.get(namespace, name);
    if (before === undefined || before.metadata.uid !== uid) return undefined;
    return 'problem' in readKeyPair(before) ? replacements.get(before) : before;
  };
  return (invalid) => {
    if (!replacements.has(invalid)) replacements.set(invalid, find(invalid));
    return replacements.get(invalid);
  };
}
