import type { HostPattern, Route, Rule } from '@haptic/routing';
import type { ReadIngress, ReadRule } from '../readings.ts';
import { protectionsOf, type Protections } from './protections.ts';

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

/** The `host-rules` of a rule. Invalid ones become a rule that answers 503. */
export function hostRulesOf({ effect: { model, closed, outcomes } }: ReadRule): readonly Rule[] | undefined {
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
  /** By path as written. */
  readonly rules: Map<string, ReadRule[]>;
  /** Namespaces with a rule that turns all paths into regular expressions. */
  regexes?: Set<string>;
  /** The oldest rule with `host-rules`, by the namespace that it affects. The empty key stands for all namespaces. */
  ruling?: Map<string, ReadRule>;
  /** The oldest rule with aliases, by the same keys. */
  aliasing?: Map<string, ReadRule>;
}

/** Answers what annotations need to know of the other Ingresses. */
export class Hosts {
  readonly #ingresses: readonly ReadIngress[];
  readonly #options: HostOptions;
  /** Hosts with rules that affect other rules: canaries, aliases, `host-regex` or `host-rules`. Most clusters have few. */
  readonly #affecting = new Map<string, Host>();
  readonly #protections = new Map<string, Protections>();
  #all: Map<string, Host> | undefined;

  constructor(ingresses: readonly ReadIngress[], options: HostOptions) {
    this.#ingresses = ingresses;
    this.#options = options;
    for (const { rules, isQuarantined } of ingresses) {
      const [first] = rules;
      if (first?.effect.model.rules?.aliases && !isCanary(first)) this.#keepOldest('aliasing', first);
      for (const rule of rules) {
        if (!isCanary(rule) && hostRulesOf(rule)) this.#keepOldest('ruling', rule);
        if (isCanary(rule)) {
          if (!isQuarantined && !rule.effect.closed) add(this.#affecting, rule);
        } else if (rule.effect.model.rules?.pathType === 'host-regex') {
          (hostOf(this.#affecting, rule).regexes ??= new Set()).add(namespaceOf(rule.route));
        }
      }
    }
  }

  affects({ host }: Route): boolean {
    return this.#affecting.has(hostName(host));
  }

  hasRegexes(route: Route): boolean {
    const namespaces = this.#affecting.get(hostName(route.host))?.regexes;
    return namespaces !== undefined && (!this.#options.isStrict || namespaces.has(namespaceOf(route)));
  }

  hasHostRules({ host }: Route): boolean {
    return this.#affecting.get(hostName(host))?.ruling !== undefined;
  }

  hostRules(route: Route): readonly Rule[] | undefined {
    const oldest = this.#affecting.get(hostName(route.host))?.ruling?.get(this.#reach(route));
    return oldest && hostRulesOf(oldest);
  }

  aliases(route: Route): readonly string[] | undefined {
    const oldest = this.#affecting.get(hostName(route.host))?.aliasing?.get(this.#reach(route));
    return oldest?.effect.model.rules?.aliases;
  }

  /** The access checks of all rules with the host and namespace of a route. */
  protections(own: Route): Protections {
    const [name, reach] = [hostName(own.host), this.#reach(own)];
    const key = `${name} ${reach}`;
    if (!this.#protections.has(key)) {
      const rules = [...(this.#served().get(name)?.rules.values() ?? [])].flat();
      this.#protections.set(key, protectionsOf(rules.filter(({ route }) => this.#reach(route) === reach)));
    }
    return this.#protections.get(key)!;
  }

  /** The oldest canary with the host and path of a route. */
  canaryOf(route: Route): ReadRule | undefined {
    return this.#partner(this.#affecting, route);
  }

  hasMain(canary: Route): boolean {
    return this.#partner(this.#served(), canary) !== undefined;
  }

  isTaken(name: string): boolean {
    return this.#served().has(name);
  }

  /** Whether a rule of the route's host matches every path. */
  hasCatchAll({ host }: Route): boolean {
    return (
      this.#served()
        .get(hostName(host))
        ?.rules.get('/')
        ?.some(({ route, isBare }) => route.path.kind === 'prefix' && !isBare) === true
    );
  }

  /** Whether another Ingress of the namespace has the exact path `/` on the route's host. */
  hasExactRoot(own: Route): boolean {
    const rules = this.#served().get(hostName(own.host))?.rules.get('/') ?? [];
    return rules.some(
      ({ route }) =>
        route.path.kind === 'exact' &&
        namespaceOf(route) === namespaceOf(own) &&
        route.origin.object.name !== own.origin.object.name,
    );
  }

  /** A route with this path in the same host and namespace. */
  routeAt(beside: Route, path: string): Route | undefined {
    const rules = this.#served().get(hostName(beside.host))?.rules;
    const candidates = [...(rules?.get(path) ?? []), ...(rules?.get(`${path}/`) ?? [])];
    return candidates.find(({ route }) => namespaceOf(route) === namespaceOf(beside))?.route;
  }

  #keepOldest(role: 'ruling' | 'aliasing', rule: ReadRule): void {
    const oldest = (hostOf(this.#affecting, rule)[role] ??= new Map<string, ReadRule>());
    const other = oldest.get(this.#reach(rule.route));
    if (other === undefined || age(rule) < age(other)) oldest.set(this.#reach(rule.route), rule);
  }

  #reach(route: Route): string {
    return this.#options.crossNamespace && !this.#options.isStrict ? '' : namespaceOf(route);
  }

  #partner(hosts: ReadonlyMap<string, Host>, own: Route): ReadRule | undefined {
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

  #served(): ReadonlyMap<string, Host> {
    if (this.#all === undefined) {
      this.#all = new Map();
      for (const { rules } of this.#ingresses)
        for (const rule of rules) if (!isCanary(rule)) add(this.#all, rule);
    }
    return this.#all;
  }
}

function hostOf(hosts: Map<string, Host>, { route }: ReadRule): Host {
  const name = hostName(route.host);
  if (!hosts.has(name)) hosts.set(name, { rules: new Map() });
  return hosts.get(name)!;
}

function add(hosts: Map<string, Host>, rule: ReadRule): void {
  const { rules } = hostOf(hosts, rule);
  const { value } = rule.route.path;
  if (rules.get(value)?.push(rule) === undefined) rules.set(value, [rule]);
}
