import type { KubeObject } from '@haptic/core/contract';
import { z } from 'zod';
import type { Manifest } from '../manifests.ts';
import type { NewObject } from '../objects.ts';
import type { Resource } from '../resource.ts';

export const leaseResource: Resource = {
  apiVersion: 'coordination.k8s.io/v1',
  resource: 'leases',
  kind: 'Lease',
  namespaced: true,
};

const EPOCH = 'haproxy-haptic.org/epoch';
/**
 * Annotation in which a leader writes its epoch when it releases the Lease. An empty holder alone proves no release: it may have
 * been cleared by hand while the leader is still active.
 */
const RELEASED = 'haproxy-haptic.org/released-epoch';

/** Annotation with the holder's renew deadline in milliseconds, which is shorter than the Lease's duration. */
const DEADLINE = 'haproxy-haptic.org/renew-deadline-ms';

const LeaseFields = z.looseObject({
  metadata: z.looseObject({
    uid: z.string(),
    resourceVersion: z.string(),
    annotations: z.record(z.string(), z.string()).nullish(),
  }),
  spec: z
    .looseObject({
      holderIdentity: z.string().nullish(),
      leaseDurationSeconds: z.number().nullish(),
      renewTime: z.string().nullish(),
      leaseTransitions: z.number().nullish(),
    })
    .nullish(),
});

export interface LeaseRecord extends Required<LeaseClaim> {
  readonly transitions: number;
  /** Identifies one state of the Lease. It changes with every write, and when the Lease is deleted and created again. */
  readonly version: string;
  readonly object: KubeObject;
}

/** Reads any Lease. One that was written by hand has no epoch, which counts as 0. */
export function readLease(object: KubeObject): LeaseRecord {
  const { metadata, spec } = LeaseFields.parse(object);
  const annotations = metadata.annotations ?? {};
  const epoch = parseWhole(annotations[EPOCH]);
  const duration = (spec?.leaseDurationSeconds ?? 0) * 1000;
  const holder = spec?.holderIdentity ?? '';
  return {
    holder,
    epoch,
    released: holder === '' && epoch > 0 && parseWhole(annotations[RELEASED]) === epoch,
    duration,
    deadline: parseWhole(annotations[DEADLINE]) || duration,
    renewTime: spec?.renewTime ?? '',
    transitions: spec?.leaseTransitions ?? 0,
    version: `${metadata.uid}/${metadata.resourceVersion}`,
    object,
  };
}

/** Whether the Lease has never had a holder. */
export function isUnused({ holder, epoch, duration, renewTime }: LeaseRecord): boolean {
  return holder === '' && epoch === 0 && duration === 0 && renewTime === '';
}

function parseWhole(text: string | undefined): number {
  const number = Number(text ?? '0');
  return Number.isSafeInteger(number) && number > 0 ? number : 0;
}

export interface LeaseClaim {
  /** Empty if no process holds the Lease. */
  readonly holder: string;
  /** Whether any candidate may take the Lease at once. */
  readonly released?: boolean;
  readonly epoch: number;
  /** Milliseconds. */
  readonly duration: number;
  /** Milliseconds without a renewal after which the holder stops leading; `duration` if the Lease has no deadline annotation. */
  readonly deadline: number;
  readonly renewTime: string;
}

/** Builds the Lease manifest for `claim`. Other fields come from `before`, including `resourceVersion` for optimistic locking. */
export function writeLease(
  claim: LeaseClaim,
  name: { readonly namespace: string; readonly name: string },
  before?: LeaseRecord,
): NewObject {
  const { holder, epoch, renewTime } = claim;
  const object = LeaseFields.partial().parse(before?.object ?? {});
  const taken = before === undefined || before.epoch !== epoch;
  const released = claim.released === true ? { [RELEASED]: String(epoch) } : {};
  const { [RELEASED]: _released, ...annotations } = object.metadata?.annotations ?? {};
  return {
    ...object,
    apiVersion: leaseResource.apiVersion,
    kind: leaseResource.kind,
    metadata: {
      ...object.metadata,
      ...name,
      annotations: {
        ...annotations,
        [EPOCH]: String(epoch),
        [DEADLINE]: String(Math.ceil(claim.deadline)),
        ...released,
      },
    },
    spec: {
      ...object.spec,
      holderIdentity: holder,
      leaseDurationSeconds: Math.ceil(claim.duration / 1000),
      renewTime,
      leaseTransitions: (before?.transitions ?? 0) + (taken ? 1 : 0),
      ...(taken ? { acquireTime: renewTime } : {}),
    },
  } satisfies Manifest['Lease'];
}
