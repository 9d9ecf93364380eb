import type { KubeObject } from '@haptic/core/contract';
import { perObject } from '@haptic/collections';
import { compareText, hostKey, parseHost, quoted, type HostPattern } from '@haptic/routing';
import { z } from 'zod';

export const GROUP = 'gateway.networking.k8s.io';

// The schemas in this folder apply the API server's defaults, which objects read from local files lack.

export const port = z.int().min(1).max(65_535);

/** Matches a hostname label that is too long for DNS. The API server accepts it, so it must not invalidate the whole object. */
const LONG_LABEL = /[a-z0-9-]{64}/;

function withLongLabel(text: string): HostPattern | undefined {
  if (!/^(?:\*\.)?[a-z0-9.-]{1,253}$/.test(text) || !LONG_LABEL.test(text)) return undefined;
  return text.startsWith('*.') ? { kind: 'suffix', parent: text.slice(2) } : { kind: 'exact', name: text };
}

export function hostProblem(host: HostPattern): string | undefined {
  const name = hostKey(host);
  return LONG_LABEL.test(name)
    ? `the hostname ${quoted(name)} has a label of more than 63 characters`
    : undefined;
}

export const hostname = z.string().transform((text, context) => {
  const host = parseHost(text, 'suffix') ?? withLongLabel(text);
  if (host === undefined) context.addIssue('expected a DNS name, which may begin with "*."');
  return host ?? z.NEVER;
});

export const list = <T extends z.ZodType>(item: T) => z.array(item).default([]);

export const reference = (kind: string, group = '') =>
  z.object({
    group: z.string().default(group),
    kind: z.string().default(kind),
    namespace: z.string().optional(),
    name: z.string(),
  });
export type Reference = z.output<ReturnType<typeof reference>>;

/** The reason and message of a condition that reports a fault. */
export class Fault {
  readonly reason: string;
  readonly message: string;

  constructor(reason: string, message: string) {
    this.reason = reason;
    this.message = message;
  }
}

export const isFault = (value: unknown): value is Fault => value instanceof Fault;

export function withoutFaults<T>(values: readonly (T | Fault)[]): T[] {
  return values.filter((value): value is T => !isFault(value));
}

/** The API server treats null as absent, and YAML has it for a key without a value. */
export function withoutNulls(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || !hasNull(value)) return value;
  if (Array.isArray(value)) return value.map(withoutNulls);
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, item]) => (item === null ? [] : [[key, withoutNulls(item)]])),
  );
}

function hasNull(value: unknown): boolean {
  return typeof value === 'object' && (value === null || Object.values(value).some(hasNull));
}

/** Returns a function that parses the `spec` of each object once. */
export function specReader<T>(spec: z.ZodType<T>): (object: KubeObject) => T | Fault {
  return perObject((object) => {
    const parsed = spec.safeParse(withoutNulls(object['spec']));
    return parsed.success ? parsed.data : faultOf(parsed.error.issues[0]!);
  });
}

function faultOf({ path, message }: z.core.$ZodIssue): Fault {
  return new Fault('Invalid', `${['spec', ...path].join('.')}: ${message}`);
}

export const namespaceOf = ({ metadata }: KubeObject): string => metadata.namespace ?? '';

/** Milliseconds since 1970. An object that is not stored yet is the youngest. */
export function ageOf({ metadata }: KubeObject): number {
  return Date.parse(metadata.creationTimestamp ?? '') || Number.MAX_SAFE_INTEGER;
}

const rankOf = perObject((object: KubeObject) => ({
  age: ageOf(object),
  id: `${namespaceOf(object)}/${object.metadata.name}`,
}));

/** Orders by age, then by `namespace/name`, as Gateway API settles every conflict. */
export function compareAge(a: KubeObject, b: KubeObject): number {
  const [left, right] = [rankOf(a), rankOf(b)];
  return left.age - right.age || compareText(left.id, right.id);
}

export const oldestFirst = (objects: readonly KubeObject[]): KubeObject[] => objects.toSorted(compareAge);
