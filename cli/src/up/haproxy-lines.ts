import type { RenderPlan } from '@haptic/core/contract';

const NO_SERVER = /backend '?([^\s']+)'? has no server available/;
/** With an access log, HAProxy writes its changes of state to the same stream. */
const STATE = /^(?:(?:Backup )?Server|Proxy|Health check|Agent check|Stopping|Pausing|Enabling|backend) /;

/** Whether HAProxy complains of a backend that is being removed. Its servers go first, so the alarm is false. */
export function isFalseAlarm(line: string, plan: RenderPlan | undefined): boolean {
  const name = NO_SERVER.exec(line)?.[1];
  if (name === undefined || plan === undefined) return false;
  return !Object.hasOwn(plan.backends, name) || plan.backends[name]!.spareFor === '';
}

/** Whether a line of HAProxy's standard output is one of the access log, whose format is the operator's. */
export function isRequest(line: string): boolean {
  return !STATE.test(line);
}
