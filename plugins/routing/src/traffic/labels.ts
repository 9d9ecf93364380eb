import { hash } from 'node:crypto';
import type { ObjectRef } from '@haptic/core/contract';
import { flatText } from '@haptic/collections';
import { encodeText } from '../model/condition.ts';
import { hostKey } from '../model/host.ts';
import type { MapEntry } from '../model/map-entry.ts';
import type { Route, Target } from '../model/route.ts';

/** The labels of a route's metrics. */
export interface TrafficLabels {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** `shop.test`, `*.shop.test` or `*` */
  readonly host: string;
  readonly path: string;
  /** Empty if HAProxy answers by itself. */
  readonly service: string;
}

const LONGEST = 256;

const shortened = (text: string): string =>
  (text.length > LONGEST ? `${text.slice(0, LONGEST)}…` : text).toWellFormed();

export function trafficLabels({ origin, host, path: { value } }: Route, target?: Target): TrafficLabels {
  const { kind, namespace, name } = origin.object;
  const path = shortened(value);
  const service = target?.to.kind === 'backend' ? target.to.backend.service : '';
  return { kind, namespace, name, host: hostKey(host).replace('~', '*'), path, service };
}

/**
 * A value of `route-labels.map`: an id, which HAProxy writes into records, and the labels, which the agent reads from the file.
 * agent/src/traffic/labels-file.ts knows their order.
 */
export function labelsValue(
  { kind, namespace, name, host, path, service }: TrafficLabels,
  target?: Target,
): string {
  const fields = [encodeText(shortened(kind)), namespace, name, host, encodeText(path), service];
  if (target?.canaryOf !== undefined && target.to.kind === 'backend')
    fields.push(target.canaryOf, `${namespace}-${service}-${target.to.backend.port}`);
  const text = fields.join();
  return flatText(hash('sha256', text, 'base64url').slice(0, 11), ',', text);
}

/**
 * The entry for connections that go from a frontend to a backend. The frontend looks up `PLACE:BACKEND:SERVER NAME:`, so routes with a wildcard
 * and the same backend share one entry.
 */
export function connectionEntry(
  { place, backend, host, service }: Readonly<Record<'place' | 'backend' | 'host' | 'service', string>>,
  object: ObjectRef,
): MapEntry {
  return Object.freeze({
    key: `${place}:${backend}:${host.startsWith('*') ? '' : `${host}:`}`,
    value: labelsValue({ ...object, host, path: '', service }),
    objects: [object],
  });
}
