import type { HostPattern, Route, Rule } from '@haptic/routing';
import type { ReadIngress, ReadRule } from '../readings.ts';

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

/** Invalid rules for a host close it. */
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
  /** The oldest rule with `host-rules`, by the namespace that they reach; by the empty name if they reach all. */
  ruling?: Map<string, ReadRule>;
}

/** Answers what annotations need to know of the other Ingresses. */
export class Hosts {
  readonly #ingresses: readonly ReadIngress[];
  readonly #options: HostOptions;
  /** Canaries and rules with `host-regex` or `host-rules`, which affect others. Most clusters have few. */
  readonly #affecting = new Map<string, Host>();
  #all: Map<string, Host> | undefined;

  constructor(ingresses: readonly ReadIngress[], options: HostOptions) {
    this.#ingresses = ingresses;
    this.#options = options;
    for (const { rules, isQuarantined } of ingresses) {
      for (const rule of rules) {
        if (!isCanary(rule) && hostRulesOf(rule)) this.#addRuling(rule);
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

  /** A route with this path in the same host and namespace. */
  routeAt(beside: Route, path: string): Route | undefined {
    const rules = this.#served().get(hostName(beside.host))?.rules;
    const candidates = [...(rules?.get(path) ?? []), ...(rules?.get(`${path}/`) ?? [])];
    return candidates.find(({ route }) => namespaceOf(route) === namespaceOf(beside))?.route;
  }

  #addRuling(rule: ReadRule): void {
    const ruling = (hostOf(this.#affecting, rule).ruling ??= new Map<string, ReadRule>());
    const other = ruling.get(this.#reach(rule.route));
    if (other === undefined || age(rule) < age(other)) ruling.set(this.#reach(rule.route), rule);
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
