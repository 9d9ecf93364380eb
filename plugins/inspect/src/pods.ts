import { redactText, type PodReading } from '@haptic/core/contract';
import type { Subject } from './subject.ts';

export interface PodRow {
  readonly name: string;
  readonly version: string | undefined;
  readonly plan: string | undefined;
  readonly state: 'current' | 'behind' | 'rejected' | 'silent';
  readonly detail: string;
}

/** What each HAProxy pod runs, compared with the deployed plan. */
export function podRows(
  { live, dispatched, served }: Subject,
  readings: readonly PodReading[],
): readonly PodRow[] {
  const outcomes = live?.changes.flatMap((change) => change.outcomes) ?? [];
  return readings.map((reading): PodRow => {
    const pod = live?.pods.find(({ name }) => name === reading.pod);
    const row = { name: reading.pod, version: pod?.haproxyVersion, plan: pod?.applied?.slice(0, 12) };
    if ('problem' in reading) return { ...row, state: 'silent', detail: redactText(reading.problem) };
    if (pod?.applied !== undefined && [dispatched, served?.plan.id].includes(pod.applied)) {
      return { ...row, state: 'current', detail: 'has the current plan' };
    }
    const last = outcomes.find((outcome) => outcome.pod === reading.pod);
    if (last?.result === 'rejected') {
      return { ...row, state: 'rejected', detail: `rejected the plan: ${redactText(last.message ?? '')}` };
    }
    return {
      ...row,
      state: 'behind',
      detail: pod?.held ? 'waits for its wave' : 'does not have the current plan yet',
    };
  });
}
