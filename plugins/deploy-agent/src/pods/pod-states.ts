import type { Meter } from '@haptic/core/contract';
import type { PodSession } from './pod-session.ts';
import type { PodRegistry } from './pod-registry.ts';

const PODS = {
  name: 'haptic_deploy_pods',
  help: 'HAProxy pods: the agent answers, is silent, or the pod is terminating.',
  labels: ['state'],
} as const;

export function measurePods(meter: Meter, sessions: readonly PodSession[]): void {
  const counts = { answers: 0, silent: 0, stops: 0 };
  for (const { stops, state } of sessions) {
    if (stops) counts.stops += 1;
    else if (state === undefined) counts.silent += 1;
    else counts.answers += 1;
  }
  for (const [state, count] of Object.entries(counts)) meter.gauge(PODS, count, { state });
}

/** The health problem of the fleet. Terminating pods need not answer. */
export function fleetProblem({ isKnown, sessions }: PodRegistry): string | undefined {
  if (!isKnown) return 'the HAProxy pods are not known yet';
  const silent = sessions.filter(({ state, stops }) => state === undefined && !stops).map(({ name }) => name);
  return silent.length === 0 ? undefined : `no answer from ${silent.join(', ')}`;
}
