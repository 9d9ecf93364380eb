import type { GlobalInput } from '@haptic/core/contract';
import { objectRef, type HostTls, type Route, type RouteWarning } from '@haptic/routing';
import { NO_EFFECT } from './effects.ts';
import { eventsOf } from './events.ts';
import { Readings, type PlainIngress, type ReadIngress } from './readings.ts';
import { aliasRoutes, furtherRoutes } from './routes/further-routes.ts';
import { hostTlsOf, onPlainPort } from './routes/host-tls.ts';
import { Hosts, isCanary } from './routes/hosts.ts';
import { ruleRoutes } from './routes/rule-routes.ts';
import type { Work } from './routes/work.ts';
import { AnnotationTables } from './tables.ts';

/** An Ingress after its annotations, and those of others on its hosts, took effect. */
export interface Annotated {
  readonly routes: readonly Route[];
  readonly hostTls: readonly HostTls[];
  readonly warnings: readonly RouteWarning[];
}

interface Kept {
  readonly annotated: Annotated;
  readonly isAffected: boolean;
  readonly answers: readonly (readonly [question: (hosts: Hosts) => unknown, answer: unknown])[];
}

/** Applies annotations to routes, for one configuration. An unchanged Ingress keeps its result. */
export class Annotator {
  readonly #tables: AnnotationTables;
  readonly #readings: Readings;
  readonly #isStrict: boolean;
  readonly #kept = new WeakMap<ReadIngress, Kept>();

  /** @throws Refused for mistakes in declarations and settings */
  constructor({ config, settings }: GlobalInput) {
    this.#tables = new AnnotationTables(config.annotations, settings);
    this.#readings = new Readings(this.#tables);
    this.#isStrict = (config.owned['tenancy'] as { hosts?: string } | undefined)?.hosts === 'strict';
  }

  /** One result for each Ingress; undefined for those that no annotation affects. */
  apply(ingresses: readonly PlainIngress[], view: GlobalInput['view']): readonly (Annotated | undefined)[] {
    const read = this.#readings.readAll(ingresses, view);
    const hosts = new Hosts(read, {
      isStrict: this.#isStrict,
      crossNamespace: this.#tables.settings.crossNamespace,
    });
    return read.map((ingress) => {
      const isAffected = ingress.rules.some(({ route }) => hosts.affects(route));
      if (!isAffected && ingress.rules.every(({ effect }) => effect === NO_EFFECT)) return undefined;
      let kept = this.#kept.get(ingress);
      if (
        kept?.isAffected !== isAffected ||
        kept.answers.some(([question, answer]) => question(hosts) !== answer)
      ) {
        kept = build(ingress, hosts, isAffected, this.#tables);
        this.#kept.set(ingress, kept);
      }
      return kept.annotated;
    });
  }
}

function build(ingress: ReadIngress, hosts: Hosts, isAffected: boolean, tables: AnnotationTables): Kept {
  const answers: Kept['answers'][number][] = [];
  const warnings = [...eventsOf(ingress)];
  let current: Hosts | undefined = hosts;
  const work: Work = {
    ingress,
    ask(question) {
      const answer = question(current!);
      answers.push([question, answer]);
      return answer;
    },
    warn: (reason, message) => void warnings.push({ object: objectRef(ingress.object), reason, message }),
  };
  const yielding = new Set(
    ingress.rules.filter(({ isBare, route }) => isBare && work.ask((all) => all.hasCatchAll(route))),
  );
  const own = ingress.rules.flatMap((rule) => (yielding.has(rule) ? [] : ruleRoutes(rule, isAffected, work)));
  const { model, closed } = ingress.rules.find((rule) => !isCanary(rule))?.effect ?? NO_EFFECT;
  const further = furtherRoutes(own, model, !closed && !ingress.isQuarantined, work);
  const withAliases = (some: readonly Route[]): readonly Route[] =>
    isAffected ? [...some, ...aliasRoutes(some, model, work)] : some;
  const routes = withAliases([...own, ...further]).map((route) => Object.freeze(route));
  const unserved = withAliases(Array.from(yielding, ({ route }) => route));
  // The recorded queries are closures that outlive this render. They must not keep its Ingresses in memory.
  current = undefined;
  const hostTls = hostTlsOf(ingress.rules, [...routes, ...unserved], tables);
  const port = model.rules?.plainPort;
  const served = port === undefined ? routes : routes.map((route) => onPlainPort(route, port));
  return { annotated: { routes: served, warnings, hostTls }, isAffected, answers };
}
