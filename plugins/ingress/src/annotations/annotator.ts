import type { GlobalInput } from '@haptic/core/contract';
import { joined, NONE, orBefore, type List } from '@haptic/collections';
import { objectRef, type HostTls, type Route, type RouteWarning } from '@haptic/routing';
import { NO_EFFECT } from './effects.ts';
import { eventsOf } from './events.ts';
import type { RuleOptions } from './model.ts';
import { Readings, type PlainIngress, type ReadIngress } from './readings.ts';
import { aliasRoutes, furtherRoutes } from './routes/further-routes.ts';
import { hostTlsOf, onPlainPort } from './routes/host-tls.ts';
import { Hosts, isCanary, type Impact } from './routes/hosts.ts';
import { ruleRoutes } from './routes/rule-routes.ts';
import type { Work } from './routes/work.ts';
import { AnnotationTables } from './tables.ts';

/** An Ingress after applying its own annotations and those of other Ingresses on the same hosts. */
export interface Annotated {
  readonly plain: PlainIngress;
  /** The routes with annotations applied. If no annotation affects the Ingress, this is the same array as `plain.routes`. */
  readonly routes: readonly Route[];
  readonly hostTls: readonly HostTls[];
  readonly warnings: readonly RouteWarning[];
  readonly httpsHosts?: RuleOptions['httpsHosts'];
}

interface Kept extends Annotated {
  readonly impact: Impact;
  readonly answers: readonly (readonly [question: (hosts: Hosts) => unknown, answer: unknown])[];
}

/** Applies annotations to routes, for one configuration. An unchanged Ingress keeps its result. */
export class Annotator {
  readonly ingresses: List<Annotated>;
  readonly #readings: Readings;

  /** @throws Refused for mistakes in declarations and settings */
  constructor(ingresses: List<PlainIngress>, { config, settings }: GlobalInput) {
    const tables = new AnnotationTables(config.annotations, settings);
    this.#readings = new Readings(tables);
    const read = ingresses.map((plain) => this.#readings.read(plain));
    const hosts = new Hosts(read, {
      isStrict: (config.owned['tenancy'] as { hosts?: string } | undefined)?.hosts === 'strict',
      crossNamespace: tables.settings.crossNamespace,
    });
    this.ingresses = read.map<Kept>((ingress, before) => {
      const { plain, routes, rules } = ingress;
      const impact = hosts.impactOn(rules);
      if (before?.impact === impact && before.answers.every(([ask, answer]) => ask(hosts) === answer))
        return before;
      if (impact !== 'none' || rules.some(({ effect }) => effect !== NO_EFFECT))
        return build(ingress, hosts, impact, tables);
      return { plain, routes, warnings: NONE, hostTls: NONE, impact, answers: NONE };
    });
  }

  setView(view: GlobalInput['view']): void {
    this.#readings.setView(view);
  }
}

function build(ingress: ReadIngress, hosts: Hosts, impact: Impact, tables: AnnotationTables): Kept {
  const answers: Kept['answers'][number][] = [];
  const warnings = eventsOf(ingress);
  const work: Work = {
    ingress,
    impact,
    ask(question) {
      const answer = question(hosts);
      answers.push([question, answer]);
      return answer;
    },
    warn: (reason, message) => void warnings.push({ object: objectRef(ingress.object), reason, message }),
  };
  const { plain, rules, isQuarantined } = ingress;
  /** Routes of rules with a host but no paths, dropped because the host has a catch-all rule. Their TLS annotations still apply. */
  const unserved: Route[] = [];
  let routes = joined(
    rules.map((rule) => {
      if (!rule.isBare || !work.ask((all) => all.hasCatchAll(rule.route))) return ruleRoutes(rule, work);
      unserved.push(rule.route);
      return NONE;
    }),
  );
  const { model, closed } = rules.find((rule) => !isCanary(rule))?.effect ?? NO_EFFECT;
  routes = plus(routes, furtherRoutes(routes, model, !closed && !isQuarantined, work));
  const mayHaveAliases = impact === 'routes';
  if (mayHaveAliases) routes = plus(routes, aliasRoutes(routes, model, work));
  const others = mayHaveAliases ? plus(unserved, aliasRoutes(unserved, model, work)) : unserved;
  for (const route of routes) Object.freeze(route);
  const hostTls = hostTlsOf(rules, plus(routes, others), tables);
  const port = model.rules?.plainPort;
  if (port !== undefined) routes = routes.map((route) => onPlainPort(route, port));
  const httpsHosts = model.rules?.httpsHosts;
  return {
    plain,
    routes,
    warnings: orBefore(warnings),
    hostTls,
    httpsHosts,
    impact,
    answers: orBefore(answers),
  };
}

function plus(routes: readonly Route[], more: readonly Route[]): readonly Route[] {
  return more.length === 0 ? routes : routes.concat(more);
}
