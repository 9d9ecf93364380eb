import type { ControllerStatus, Fleet, Meter, Pod, Term, Hooks, PluginHooks } from '@haptic/core/contract';
import {
  FLEET_CONVERGED,
  FLEET_SIZE,
  GATE_LATCHED,
  IS_LEADER,
  PROFILES,
  RESOURCES,
  LEADER_TRANSITIONS,
} from './definitions.ts';

/** The current state, for gauges. */
export interface State {
  readonly status: ControllerStatus;
  readonly fleet: Pick<Fleet, 'pods'> | undefined;
  readonly term: Term | undefined;
}

/** Measures the current state. Called at each scrape. */
export function measureState(meter: Meter, { status, fleet, term }: State): void {
  // Without leader election, this is the only controller and counts as the leader.
  const leads = term?.leader ?? true;
  const pods = fleet?.pods() ?? [];
  meter.gauge(GATE_LATCHED, Number(status.gate?.state === 'latched'));
  meter.gauge(FLEET_SIZE, pods.length);
  meter.gauge(IS_LEADER, Number(leads));
  for (const metric of [PROFILES, RESOURCES, FLEET_CONVERGED]) meter.remove(metric, {});
  if (leads) measureReleases(meter, status, pods);
}

/** Sets the gauges about deployed renders. Only for the leader: a standby's values would be outdated and look like a fault. */
function measureReleases(
  meter: Meter,
  { plan, input, dispatched }: ControllerStatus,
  pods: readonly Pod[],
): void {
  meter.gauge(PROFILES, Object.keys(plan?.profiles ?? {}).length);
  for (const watch of input?.view.watches ?? []) {
    meter.gauge(RESOURCES, input!.view.watch(watch).list().length, { watch });
  }
  const runIt = pods.filter(({ baseline }) => baseline !== undefined && baseline.id === dispatched);
  meter.gauge(FLEET_CONVERGED, Number(dispatched !== undefined && runIt.length === pods.length));
}

export function measureLeadership(
  { leadership }: Pick<PluginHooks<Hooks>, 'leadership'>,
  name: string,
  meter: Meter,
): void {
  meter.count(LEADER_TRANSITIONS, {}, 0);
  let leads = false;
  leadership.tap(name, ({ leader }) => {
    // Count only real transitions: the hook also fires when the epoch rises within a term.
    if (leader !== leads) meter.count(LEADER_TRANSITIONS);
    leads = leader;
  });
}
