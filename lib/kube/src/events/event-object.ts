import type { ObjectRef } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import type { Manifest } from '../manifests.ts';
import type { Resource } from '../resource.ts';

export const eventResource: Resource = {
  apiVersion: 'events.k8s.io/v1',
  resource: 'events',
  kind: 'Event',
  namespaced: true,
};

/** The content of an Event, as `kubectl describe` shows it. */
export interface Occurrence {
  readonly regarding: ObjectRef;
  readonly type: 'Normal' | 'Warning';
  /** Machine-readable reason: `ConfigRejected`. */
  readonly reason: string;
  /** Action that was taken or refused: `Validate`. */
  readonly action: string;
  /** Message for people. */
  readonly note: string;
}

export interface Reporter {
  /** The Event's `reportingController`, such as `haproxy-haptic.org/controller`. */
  readonly controller: string;
  /** The Event's `reportingInstance`, unique to this process. */
  readonly instance: string;
}

/** An event and its repetitions. */
export interface Series {
  readonly occurrence: Occurrence;
  /** MicroTime of the first occurrence. */
  readonly eventTime: string;
  /** MicroTime of the last occurrence. */
  readonly lastTime: string;
  readonly count: number;
}

/** Longest note that the API accepts, in bytes. */
const LONGEST_NOTE = 1024;
const ELLIPSIS = ' …';

export function seriesKey({ regarding, type, reason, action, note }: Occurrence): string {
  const { apiVersion, kind, namespace, name, uid = '' } = regarding;
  return JSON.stringify([apiVersion, kind, namespace, name, uid, type, reason, action, note]);
}

/** Events of cluster-scoped objects are in the namespace `default`. */
export function eventNamespace({ regarding }: Occurrence): string {
  return regarding.namespace === '' ? 'default' : regarding.namespace;
}

/**
 * Name of the Event object, shared by its repetitions. Each process uses its own names: an update of another process's Event would fail,
 * because `eventTime` is immutable.
 */
export function eventName(series: Series, reporter: Reporter): string {
  const identity = `${reporter.instance}${series.eventTime}${seriesKey(series.occurrence)}`;
  const hash = sha256(identity).slice(0, 16);
  const name = series.occurrence.regarding.name.slice(0, 230).replace(/[^a-z0-9]+$/, '');
  return `${name}.${hash}`;
}

export function eventFields(
  { occurrence, eventTime, lastTime, count }: Series,
  reporter: Reporter,
): Manifest['Event'] {
  const { regarding, type, reason, action, note } = occurrence;
  const { apiVersion, kind, name, namespace, uid } = regarding;
  const scope = namespace === '' ? {} : { namespace };
  return {
    eventTime,
    reportingController: reporter.controller,
    reportingInstance: reporter.instance.slice(0, 128),
    type,
    reason,
    action,
    note: shorten(note),
    regarding: { apiVersion, kind, name, ...scope, ...(uid === undefined ? {} : { uid }) },
    ...(count > 1 ? { series: { count, lastObservedTime: lastTime } } : {}),
  };
}

function shorten(note: string): string {
  const bytes = Buffer.from(note);
  if (bytes.length <= LONGEST_NOTE) return note;
  const room = LONGEST_NOTE - Buffer.byteLength(ELLIPSIS);
  // Truncating by bytes may split a UTF-8 character. Its remains decode to U+FFFD and are removed.
  return (
    bytes
      .subarray(0, room)
      .toString()
      .replace(/\uFFFD+$/, '') + ELLIPSIS
  );
}
