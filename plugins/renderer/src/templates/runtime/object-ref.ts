import type { ObjectRef } from '@haptic/core/contract';
import { SiteError } from './site-error.ts';
import { kindOf } from './values.ts';

const refs = new WeakMap<object, ObjectRef>();

const FIELDS: readonly string[] = ['apiVersion', 'kind', 'namespace', 'name', 'uid'];

/** Whether the value is an immutable reference with nothing else in it, which needs no copy. Only `uid` may be missing. */
function isRef(value: object): value is ObjectRef {
  const keys = Object.keys(value);
  const isField = (key: string, at: number): boolean =>
    key === FIELDS[at] && typeof Reflect.get(value, key) === 'string';
  return keys.length >= FIELDS.length - 1 && keys.every(isField) && Object.isFrozen(value);
}

function text(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/** Returns the reference to a Kubernetes object. Also accepts a reference; undefined for other values. */
function refOf(value: object): ObjectRef | undefined {
  const object = value as Record<string, unknown>;
  const meta = Object.hasOwn(object, 'metadata') ? object['metadata'] : object;
  if (typeof meta !== 'object' || meta === null) return undefined;
  const { name, namespace, uid } = meta as Record<string, unknown>;
  if (typeof object['kind'] !== 'string' || typeof name !== 'string') return undefined;
  return Object.freeze({
    apiVersion: text(object['apiVersion']),
    kind: object['kind'],
    namespace: text(namespace),
    name,
    ...(typeof uid === 'string' ? { uid } : {}),
  });
}

/** @throws SiteError for what is neither a Kubernetes object nor a reference to one */
export function objectRef(value: unknown, site: number): ObjectRef {
  if (typeof value === 'object' && value !== null) {
    if (isRef(value)) return value;
    const known = refs.get(value);
    if (known !== undefined) return known;
    const made = refOf(value);
    if (made !== undefined) {
      refs.set(value, made);
      return made;
    }
  }
  throw new SiteError(site, `expected a Kubernetes object or a reference to one, not ${kindOf(value)}`);
}

/** Accepts one object, a list, or undefined for none. */
export function objectRefs(value: unknown, site: number): readonly ObjectRef[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) return [objectRef(value, site)];
  return value.map((item) => objectRef(item, site));
}
