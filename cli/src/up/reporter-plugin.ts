import {
  definePlugin,
  describeRef,
  FLEET,
  z,
  type Fleet,
  type GlobalInput,
  type Log,
  type Outcome,
  type PluginDefinition,
  type RenderInput,
  type RenderPlan,
} from '@haptic/core/contract';
import type { Controller } from '@haptic/core/runtime';
import { LOCAL_RUN } from '@haptic/deploy-agent';
import { PAGE_URL } from '@haptic/inspect';
import { SERVED_ROUTES, type ServedRoutes } from '@haptic/routing';
import { isFalseAlarm, isRequest } from './haproxy-lines.ts';
import type { Reporter } from './reporter.ts';
import { announceUp } from './running.ts';

export interface Reporting {
  readonly plugin: PluginDefinition;
  /** Sets the controller to report about. */
  watch(controller: Controller): void;
}

/** Logs the warnings of plans. In a cluster they are Events. */
class Warnings {
  #reported: ReadonlySet<string> = new Set();

  /** Logs the warnings that the last plan did not have. */
  report({ events }: RenderPlan, log: Log): void {
    const before = this.#reported;
    this.#reported = new Set(events.map((event) => JSON.stringify(event)));
    for (const event of events.filter((candidate) => !before.has(JSON.stringify(candidate)))) {
      const { object, reason, message } = event;
      log.warn({ reason, why: message }, `${describeRef(object)}: ${reason}`);
    }
  }
}

/** The input of a render as plugins see it, for listing its routes. */
function globalInput(input: RenderInput): GlobalInput {
  const contents = { read: (key: string) => input.contents?.get(key) };
  return { ...input, settings: input.config.settings, contents };
}

/** Finds the hosts with a certificate. */
class SecureHosts {
  #known: ReadonlySet<string> = new Set();

  /** Returns the hosts that have a certificate in this plan and had none at the previous call. */
  added({ crtLists }: RenderPlan): readonly string[] {
    const before = this.#known;
    const hosts = Object.values(crtLists).flatMap(({ lines }) => lines.flatMap(({ sni }) => sni));
    this.#known = new Set(hosts.filter((host) => host !== '*' && !host.startsWith('!')));
    return [...this.#known].filter((host) => !before.has(host));
  }
}

/**
 * A plugin that reports the controller's events to a reporter.
 *
 * @param httpsPort Absent if no listener speaks TLS.
 */
export function reporterPlugin(reporter: Reporter, url: string, httpsPort?: number): Reporting {
  let controller: Controller | undefined;
  let serving = false;
  /** Id of the last plan that was rolled back. Late outcomes of pods that applied it are not reported. */
  let takenBack: string | undefined;
  const warnings = new Warnings();
  const secureHosts = new SecureHosts();

  function reportSecured(plan: RenderPlan): void {
    const hosts = httpsPort === undefined ? [] : secureHosts.added(plan);
    if (hosts.length > 0) reporter.secured(hosts.map((host) => `https://${host}:${httpsPort}`));
  }

  function announce(fleet: Fleet, routes: ServedRoutes, page: string | undefined): void {
    const input = controller?.status().input;
    serving = true;
    reporter.serving({
      url,
      page,
      haproxyVersion: fleet.facts().haproxyVersion ?? 'unknown',
      routes: input === undefined ? [] : routes.list(globalInput(input)),
    });
  }

  const plugin = definePlugin({
    name: 'terminal',
    apiVersion: 1,
    options: z.strictObject({}),
    after: ['routing', 'deploy-agent'],
    setup({ name, hooks, use, tryUse, log }) {
      const fleet = use(FLEET);
      const routes = use(SERVED_ROUTES);
      const local = tryUse(LOCAL_RUN);
      let deploying: RenderPlan | undefined;
      hooks.rendered.tap(name, (plan, { caller }) => {
        if (caller === 'reconcile') deploying = plan;
      });
      local?.takeLines((line, stream) => {
        if (isFalseAlarm(line, deploying)) return true;
        if (stream !== 'stdout' || !isRequest(line)) return false;
        reporter.request(line);
        return true;
      });
      hooks.quarantined.tap(name, ({ added, changed, released }) => {
        for (const held of [...added, ...changed]) reporter.held(held);
        for (const object of released) reporter.released(object);
      });
      hooks.applied.tap(
        name,
        (plan: RenderPlan, outcomes: readonly Outcome[], { changes, sinceChangeMs }) => {
          const took = outcomes.filter(({ result }) => result !== 'rejected' && result !== 'unreachable');
          if (!serving && took.length > 0) {
            const page = tryUse(PAGE_URL);
            if (local !== undefined && page !== undefined) announceUp(local.dir, page);
            announce(fleet, routes, page);
            return reportSecured(plan);
          }
          for (const outcome of outcomes) {
            const isUnchanged =
              outcome.result === 'noop' || (plan.id === takenBack && took.includes(outcome));
            if (!isUnchanged) reporter.applied({ plan, outcome, changes, durationMs: sinceChangeMs });
          }
          if (took.length > 0) reportSecured(plan);
        },
      );
      hooks.released.tap(name, ({ plan }) => warnings.report(plan, log));
      hooks.refused.tap(name, (refusal) => {
        if (refusal.stage !== 'validate' || refusal.takenBack === undefined) return;
        const { plan, verdict } = refusal;
        const findings = verdict.findings.filter(({ severity }) => severity === 'error');
        takenBack = plan.id;
        reporter.refused({ planId: plan.id, changes: refusal.takenBack.changes, findings });
      });
    },
  });
  return {
    plugin,
    watch(watched) {
      controller = watched;
    },
  };
}
