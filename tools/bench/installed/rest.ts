import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { processesWhere } from '../../../test/haproxy/processes.ts';

const LOOK_MS = 2_000;
/** An idle cluster takes about a tenth of a core. */
const RESTING_MS = 0.25 * LOOK_MS;
const LONGEST_MS = 180_000;
const MS_OF_TICK = 10;

/** The milliseconds of processor time that the processes below this one have taken, ended ones included. */
function spentBelow(): number {
  const children = new Map<number, (readonly [pid: number, ticks: number])[]>();
  processesWhere((folder) => {
    const stat = readFileSync(`${folder}/stat`, 'utf8');
    const fields = stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number);
    const ticks = fields.slice(11, 15).reduce((sum, one) => sum + one);
    children.set(fields[1]!, [...(children.get(fields[1]!) ?? []), [Number.parseInt(stat), ticks]]);
    return false;
  });
  const below = (parent: number): number =>
    (children.get(parent) ?? []).reduce((sum, [pid, ticks]) => sum + ticks + below(pid), 0);
  return below(process.pid) * MS_OF_TICK;
}

/** Waits until the cluster has finished its work, such as the status of each Ingress after a start. */
export async function untilAtRest(): Promise<void> {
  const end = performance.now() + LONGEST_MS;
  let [before, now] = [-Infinity, spentBelow()];
  while (now - before > RESTING_MS) {
    if (performance.now() > end) throw new Error('the cluster does not come to rest');
    await pause(LOOK_MS);
    [before, now] = [now, spentBelow()];
  }
}
