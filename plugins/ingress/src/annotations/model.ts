import type { BackendFeatures, Condition, Features, HostTls, Rule, Text } from '@haptic/routing';

/** The combined effect of annotations. Each HAPTIC annotation declares the field that it sets as a dotted path, its `feature`. */
export interface Model {
  readonly route?: Features;
  readonly backend?: BackendFeatures;
  readonly tls?: Omit<HostTls, 'object' | 'age' | 'hosts' | 'passthrough'> & {
    readonly passthrough?: boolean;
  };
  readonly rules?: RuleOptions;
}

/** Options that change which routes a rule has, or whose effect depends on its host or path. */
export interface RuleOptions {
  readonly pathType?: 'prefix' | 'exact' | 'begin' | 'regex' | 'host-regex';
  readonly defaultPathType?: 'prefix' | 'string-prefix' | 'trimmed-string-prefix' | 'begin';
  /** Whether `pathType` is left out for a rule whose path equals `rewrite`. */
  readonly pathTypeIfRewritten?: boolean;
  /** The hosts that count as having a certificate also without a valid Secret: those in `spec.tls`, or those of the rules, too. */
  readonly httpsHosts?: 'listed' | 'all';
  /** Request rules that apply to all routes of the host. */
  readonly hostRules?: readonly HostRule[];
  readonly conditions?: readonly Condition[];
  /** The new path. It may refer to capture groups of the rule's path. */
  readonly rewrite?: Text;
  /** Host names, or regular expressions after `~`. */
  readonly aliases?: readonly string[];
  readonly redirectFrom?: {
    readonly hosts?: readonly string[];
    readonly www?: boolean;
    readonly code?: 301 | 302 | 303 | 307 | 308;
  };
  readonly redirect?: { readonly unknownPaths?: boolean; readonly exceptPath?: string };
  readonly cookie?: { readonly pathOfRule?: boolean; readonly domainsOfRules?: boolean };
  /** Rules whose path begins with one of these need no authentication. */
  readonly openRules?: readonly string[];
  /** The path of the Ingress rule whose Service acts as the external auth service. */
  readonly authRule?: string;
  /** The Service port for plain HTTP requests to a host with TLS passthrough. */
  readonly plainPort?: number;
  readonly tlsForHttpsOnly?: boolean;
  readonly canary?: Canary;
  readonly podGroups?: PodGroups;
}

export interface HostRule extends Rule {
  /** Leaves the rule out for routes whose own rules add a response header, as nginx does with `add_header` of a server. */
  readonly inherited?: boolean;
}

export interface Canary {
  readonly enabled: boolean;
  readonly weight?: number;
  readonly total?: number;
  readonly header?: string;
  readonly headerValue?: string;
  readonly headerRegex?: string;
  readonly cookie?: string;
  readonly sticky?: boolean;
}

export interface PodGroups {
  readonly perPod?: boolean;
  readonly groups: readonly { readonly label: string; readonly value: string; readonly weight: number }[];
  readonly header?: string;
  readonly cookie?: string;
}

type Fields = Record<string, unknown>;

/** Sets a field of a model. Lists add up, objects are merged, and a feature that is switched off stays off. */
export function setField(model: Model, path: readonly string[], value: unknown): void {
  let parent: unknown = model;
  for (let depth = 0; depth < path.length - 1 && isRecord(parent); depth += 1)
    parent = parent[path[depth]!] ??= {};
  if (!isRecord(parent)) return;
  const key = path.at(-1)!;
  const before = parent[key];
  if (Array.isArray(before)) parent[key] = before.concat(value);
  else parent[key] = isRecord(value) ? { ...(isRecord(before) && before), ...copyOf(value) } : value;
}

/** Copies parsed fields before they are modified, because cached parser results are shared between Ingresses. */
function copyOf(fields: Fields): Fields {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, isRecord(value) ? copyOf(value) : value]),
  );
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
