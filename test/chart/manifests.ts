import { parseOnce } from '../parse-once.ts';

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly args: readonly string[];
  readonly restartPolicy?: string;
  readonly volumeMounts: readonly object[];
  readonly lifecycle?: { readonly preStop: { readonly sleep: { readonly seconds: number } } };
}

export interface PodSpec {
  readonly initContainers?: readonly Container[];
  readonly containers: readonly Container[];
  readonly volumes?: readonly { readonly name: string }[];
  readonly securityContext: object;
  readonly imagePullSecrets?: readonly object[];
  readonly terminationGracePeriodSeconds?: number;
}

export interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}

/** An object of the chart with the fields that tests read. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly data: Readonly<Record<string, string>>;
  readonly rules?: readonly Rule[];
  readonly subjects?: readonly { readonly namespace?: string }[];
  // oxlint-disable-next-line typescript/no-explicit-any -- each kind has other fields, and the API server checks them
  readonly spec: any;
}

/** The pods that an object makes, or is. */
export function podSpec({ kind, spec }: Manifest): PodSpec | undefined {
  if (kind === 'Pod') return spec as PodSpec;
  if (!['Deployment', 'DaemonSet', 'Job'].includes(kind)) return undefined;
  return spec.template.spec as PodSpec;
}

/** The objects of a release. */
export class Rendered {
  /** Without `hooks`. */
  readonly all: readonly Manifest[];
  /** The objects that exist only before an installation or an upgrade. */
  readonly hooks: readonly Manifest[];

  constructor(text: string) {
    // Most documents are equal in all releases.
    const objects = text
      .split(/^---\n/m)
      .flatMap((document) => (parseOnce(document, '1.1') as Manifest | null) ?? []);
    this.hooks = objects.filter(({ metadata }) => metadata.annotations?.['helm.sh/hook']?.startsWith('pre-'));
    this.all = objects.filter((object) => !this.hooks.includes(object));
  }

  ofKind(kind: string): readonly Manifest[] {
    return this.all.filter((object) => object.kind === kind);
  }

  /** @throws Error if there is not exactly one */
  one(kind: string, name?: string): Manifest {
    const found = this.ofKind(kind).filter(({ metadata }) => name === undefined || metadata.name === name);
    if (found.length === 1) return found[0]!;
    throw new Error(`expected one ${kind} ${name ?? ''}, found ${found.length}`);
  }
}
