import type { KubeObject } from '@haptic/core/contract';
import { quoted } from '@haptic/routing';
import { readIngress } from '../ingress-object.ts';
import { BadValue } from './outcome.ts';
import type { AnnotationSettings } from './settings.ts';

export type NamedKind = 'Secret' | 'ConfigMap' | 'Service';

/** The Ingress, and optionally the Service, whose annotations are read together. */
export interface Subject {
  readonly ingress: KubeObject;
  /** The Service of a rule. Its annotations win over those of the Ingress. */
  readonly service?: KubeObject | undefined;
  /** The name that the rule gives, also if there is no such Service. */
  readonly serviceName?: string | undefined;
  readonly find: (kind: NamedKind, namespace: string, name: string) => KubeObject | undefined;
}

/** Gives annotation parsers access to Kubernetes objects. */
export class Context {
  readonly settings: AnnotationSettings;
  readonly #subject: Subject;
  /**
   * Which Ingresses with equal annotations may reuse the parsed result: `all` at first, those of the same `namespace` once a parser has
   * read the namespace, and `none` once a parser has read the Ingress or Service itself.
   */
  scope: 'all' | 'namespace' | 'none' = 'all';
  /** Counts the parsers' reads of the namespace or of objects. A parse that leaves it unchanged can be cached for all Ingresses. */
  reads = 0;

  constructor(subject: Subject, settings: AnnotationSettings) {
    this.#subject = subject;
    this.settings = settings;
  }

  /** Without `find`: `named` and `permitted` are the only ways to other objects, so that no namespace can probe another. */
  get subject(): Omit<Subject, 'find'> {
    this.reads += 1;
    this.scope = 'none';
    return this.#subject;
  }

  get namespace(): string {
    this.reads += 1;
    if (this.scope === 'all') this.scope = 'namespace';
    return this.#subject.ingress.metadata.namespace ?? '';
  }

  /** Like `named`, but undefined for an object that is missing or that the annotation may not name. */
  permitted(kind: NamedKind, reference: string): KubeObject | undefined {
    const { namespace, name } = splitReference(reference, this.namespace);
    const isAllowed = namespace === this.namespace || this.settings.crossNamespace;
    return isAllowed ? this.#subject.find(kind, namespace, name) : undefined;
  }

  /** The object that an annotation names as `name` or `namespace/name`. @throws BadValue */
  named(kind: NamedKind, reference: string, anyNamespace = this.settings.crossNamespace): KubeObject {
    const { namespace, name } = splitReference(reference, this.namespace);
    if (namespace !== this.namespace && !anyNamespace) {
      throw new BadValue(
        `expected a ${kind} of namespace ${this.namespace}, got ${quoted(reference)}; others need settings.annotations.crossNamespace`,
      );
    }
    const object = this.#subject.find(kind, namespace, name);
    if (object === undefined) throw new BadValue(`there is no ${kind} ${namespace}/${name}`, 'missing');
    return object;
  }
}

export function serviceNameOf({ service, serviceName }: Context['subject']): string {
  return service?.metadata.name ?? serviceName ?? '';
}

/** The port number or name in the Ingress's backends for this Service. Undefined if they use several ports. */
export function servicePortOf(subject: Context['subject']): string | undefined {
  const { rules, defaultBackend } = readIngress(subject.ingress).spec ?? {};
  const backends = [
    defaultBackend,
    ...(rules ?? []).flatMap(({ http }) => http?.paths ?? []).map(({ backend }) => backend),
  ];
  const name = serviceNameOf(subject);
  const ports = new Set(
    backends.flatMap(
      (one) => (one?.service?.name === name && (one.service.port?.number ?? one.service.port?.name)) || [],
    ),
  );
  return ports.size <= 1 ? [...ports].join('') : undefined;
}

export function splitReference(reference: string, own: string): { namespace: string; name: string } {
  const [name = '', namespace = own] = reference.split('/').toReversed();
  return { namespace, name };
}

/** The texts of a Secret or ConfigMap, sorted by key. */
export function dataOf({ kind, data }: KubeObject): ReadonlyMap<string, string> {
  const entries = Object.entries(data ?? {}).filter(
    (entry): entry is [string, string] => typeof entry[1] === 'string',
  );
  const decode = (text: string): string =>
    kind === 'Secret' ? Buffer.from(text, 'base64').toString() : text;
  return new Map(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([key, text]) => [key, decode(text)]));
}
