import { NONE, type Groups, type List } from '@haptic/collections';
import type { HostPattern, Route, Rule } from '@haptic/routing';
import type { HostRule } from '../model.ts';
import type { ReadIngress, ReadRule } from '../readings.ts';
import { ownPathType, prefixesOf, protectionsOf, type Prefix, type Protections } from './protections.ts';

export function hostName(host: HostPattern): string {
  if (host.kind === 'any') return '*';
  return host.kind === 'exact' ? host.name : `*.${host.parent}`;
}

export const isCanary = ({ effect }: ReadRule): boolean => effect.model.rules?.canary?.enabled === true;
const namespaceOf = ({ origin }: Route): string => origin.object.namespace;
const samePath = (a: Route, b: Route): boolean =>
  a.listener === b.listener && a.path.kind === b.path.kind && a.path.value === b.path.value;

const age = ({ route }: ReadRule): number => route.age ?? Number.MAX_SAFE_INTEGER;

const CLOSED: readonly Rule[] = [{ when: [], action: { kind: 'respond', status: 503 } }];

/** The `host-rules` annotation that applies to an Ingress rule. If it is invalid, a single "respond 503" rule. */
export function hostRulesOf({
  effect: { model, closed, outcomes },
}: ReadRule): readonly HostRule[] | undefined {
  const areInvalid =
    closed && outcomes.some(({ closes, name }) => closes && /\/(host-rules|server-snippet)$/.test(name));
  return areInvalid ? CLOSED : model.rules?.hostRules;
}

export interface HostOptions {
  /** `tenancy.hosts: strict`: no namespace affects the rules of another one. */
  readonly isStrict: boolean;
  readonly crossNamespace: boolean;
}

interface Host {
  /** The host's Ingress rules, by their path as written. */
  readonly rules: Map<string, ReadRule[]>;
  /** Namespaces with a rule that turns all paths into regular expressions. */
  regexes?: Set<string>;
  /** The oldest rule with the annotation `host-rules`, by the namespace that it affects. The empty key stands for all namespaces. */
  ruling?: Map<string, ReadRule>;
  /** The oldest rule with host aliases, by the namespace that it affects. The empty key stands for all namespaces. */
  aliasing?: Map<string, ReadRule>;
  /** The host's access checks by namespace, filled on demand. The empty key stands for all namespaces. */
  protections?: Map<string, Protections>;
  /** The prefixes of all its rules, filled on demand. */
  prefixes?: readonly Prefix[];
}

/** How a rule affects the other rules of its host. */
interface Influence {
  readonly role: 'aliasing' | 'ruling' | 'canary' | 'regexes';
  readonly rule: ReadRule;
}

/**
 * How far annotations affect the other Ingress rules of the same host.
 * `paths`: their paths become regular expressions (`host-regex`, which every `rewrite-target` of ingress-nginx sets).
 * `routes`: canaries, aliases or `host-rules` change their routes.
 */
export type Impact = 'none' | 'paths' | 'routes';

interface HostIndex {
  has(name: string): boolean;
  get(name: string): Host | undefined;
}

/** Indexes Ingress rules by host, for annotations that depend on other Ingresses of the same host. */
export class Hosts {
  readonly #options: HostOptions;
  /** Hosts with rules that affect other rules: canaries, aliases, `host-regex` or `host-rules`. Most clusters have few. */
  readonly #affecting: HostIndex;
  readonly #served: HostIndex;

  constructor(ingresses: List<ReadIngress>, options: HostOptions) {
    this.#options = options;
    const influences = ingresses.flatMap(influencesOf).groupBy(({ rule }) => hostName(rule.route.host));
    this.#affecting = hostIndex(influences, (host, { role, rule }) => {
      if (role === 'canary') add(host, rule);
      else if (role === 'regexes') (host.regexes ??= new Set()).add(namespaceOf(rule.route));
      else this.#keepOldest((host[role] ??= new Map()), rule);
    });
    const served = ingresses.flatMap(({ rules }) => rules).filter((rule) => !isCanary(rule));
    this.#served = hostIndex(
      served.groupBy(({ route }) => hostName(route.host)),
      add,
    );
  }

  /** The strongest effect of annotations on the hosts of these rules. */
  impactOn(rules: readonly ReadRule[]): Impact {
    let impact: Impact = 'none';
    for (const { route } of rules) {
      const host = this.#affecting.get(hostName(route.host));
      if (host === undefined) continue;
      if (host.rules.size > 0 || host.ruling || host.aliasing) return 'routes';
      impact = 'paths';
    }
    return impact;
  }

  hasRegexes(route: Route): boolean {
    const namespaces = this.#affecting.get(hostName(route.host))?.regexes;
    return namespaces !== undefined && (!this.#options.isStrict || namespaces.has(namespaceOf(route)));
  }

  hasHostRules({ host }: Route): boolean {
    return this.#affecting.get(hostName(host))?.ruling !== undefined;
  }

  hostRules(route: Route): readonly HostRule[] | undefined {
    const oldest = this.#affecting.get(hostName(route.host))?.ruling?.get(this.#reach(route));
    return oldest && hostRulesOf(oldest);
  }

  aliases(route: Route): readonly string[] | undefined {
    const oldest = this.#affecting.get(hostName(route.host))?.aliasing?.get(this.#reach(route));
    return oldest?.effect.model.rules?.aliases;
  }

  /** The access checks of all rules with the host and namespace of a route. */
  protections(own: Route): Protections {
    const [host, reach] = [this.#served.get(hostName(own.host)), this.#reach(own)];
    if (host === undefined) return protectionsOf(NONE);
    host.protections ??= new Map();
    if (!host.protections.has(reach)) {
      const rules = [...host.rules.values()].flat();
      host.protections.set(reach, protectionsOf(rules.filter(({ route }) => this.#reach(route) === reach)));
    }
    return host.protections.get(reach)!;
  }

  /** The prefixes of all rules with the host of a route. */
  prefixes({ host: pattern }: Route): readonly Prefix[] {
    const host = this.#served.get(hostName(pattern));
    return host === undefined ? NONE : (host.prefixes ??= prefixesOf([...host.rules.values()].flat()));
  }

  /** The number of different paths that the host of a route has. */
  pathCount({ host }: Route): number {
    return this.#served.get(hostName(host))?.rules.size ?? 0;
  }

  /** The oldest canary with the host and path of a route. */
  canaryOf(route: Route): ReadRule | undefined {
    return this.#partner(this.#affecting, route);
  }

  hasMain(canary: Route): boolean {
    return this.#partner(this.#served, canary) !== undefined;
  }

  isTaken(name: string): boolean {
    return this.#served.has(name);
  }

  /** Whether a rule of the route's host matches every path. */
  hasCatchAll({ host }: Route): boolean {
    return (
      this.#served
        .get(hostName(host))
        ?.rules.get('/')
        ?.some(({ route, isBare }) => route.path.kind === 'prefix' && !isBare) === true
    );
  }

  /** Whether another Ingress of the namespace has the exact path `/` on the route's host. */
  hasExactRoot(own: Route): boolean {
    const rules = this.#served.get(hostName(own.host))?.rules.get('/') ?? [];
    return rules.some(
      ({ route }) =>
        route.path.kind === 'exact' &&
        namespaceOf(route) === namespaceOf(own) &&
        route.origin.object.name !== own.origin.object.name,
    );
  }

  /** A route with this path in the same host and namespace. */
  routeAt(beside: Route, path: string): Route | undefined {
    const rules = this.#served.get(hostName(beside.host))?.rules;
    const candidates = [...(rules?.get(path) ?? []), ...(rules?.get(`${path}/`) ?? [])];
    return candidates.find(({ route }) => namespaceOf(route) === namespaceOf(beside))?.route;
  }

  #keepOldest(oldest: Map<string, ReadRule>, rule: ReadRule): void {
    const other = oldest.get(this.#reach(rule.route));
    if (other === undefined || age(rule) < age(other)) oldest.set(this.#reach(rule.route), rule);
  }

  #reach(route: Route): string {
    return this.#options.crossNamespace && !this.#options.isStrict ? '' : namespaceOf(route);
  }

  #partner(hosts: HostIndex, own: Route): ReadRule | undefined {
    const { crossNamespace, isStrict } = this.#options;
    return hosts
      .get(hostName(own.host))
      ?.rules.get(own.path.value)
      ?.filter(
        ({ route }) =>
          samePath(route, own) && ((crossNamespace && !isStrict) || namespaceOf(route) === namespaceOf(own)),
      )
      .toSorted((a, b) => age(a) - age(b))[0];
  }
}

function influencesOf({ rules, isQuarantined }: ReadIngress): readonly Influence[] {
  const found: Influence[] = [];
  for (const rule of rules) {
    const { model, closed } = rule.effect;
    if (isCanary(rule)) {
      if (!isQuarantined && !closed) found.push({ role: 'canary', rule });
      continue;
    }
    if (rule === rules[0] && model.rules?.aliases) found.push({ role: 'aliasing', rule });
    if (hostRulesOf(rule)) found.push({ role: 'ruling', rule });
    if (ownPathType(rule) === 'host-regex') found.push({ role: 'regexes', rule });
  }
  return found;
}

/** An index of hosts by name. Each `Host` is built at its first lookup, from the items grouped under its name. */
function hostIndex<T>(groups: Groups<string, T>, include: (host: Host, item: T) => void): HostIndex {
  const known = new WeakMap<readonly T[], Host>();
  return {
    has: (name) => groups.has(name),
    get(name) {
      const items = groups.get(name);
      if (items.length === 0) return undefined;
      if (known.has(items)) return known.get(items);
      const host: Host = { rules: new Map() };
      for (const item of items) include(host, item);
      known.set(items, host);
      return host;
    },
  };
}

function add({ rules }: Host, rule: ReadRule): void {
  const { value } = rule.route.path;
  if (rules.get(value)?.push(rule) === undefined) rules.set(value, [rule]);
}
