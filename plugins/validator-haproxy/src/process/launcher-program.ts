import type { LauncherAnswer, LauncherRequest } from './launcher-messages.ts';
import { runProcess } from './run-process.ts';

/** The program of the launcher process. It runs programs on request. When its parent ends, it stops them and ends, too. */
const running = new Map<number, AbortController>();

async function run({ id, binary, args, timeoutMs, maxOutput }: LauncherRequest & { kind: 'run' }) {
  const calledOff = new AbortController();
  running.set(id, calledOff);
  const limits = { timeoutMs, maxOutput, signal: calledOff.signal };
  const answer = await runProcess(binary, args, limits).then(
    (result): LauncherAnswer => ({ id, result }),
    (error: unknown): LauncherAnswer => ({ id, error: (error as Error).message }),
  );
  running.delete(id);
  // The parent may have ended.
  if (process.connected) process.send?.(answer);
}

process.on('message', (request: LauncherRequest) => {
  if (request.kind === 'run') void run(request);
  else running.get(request.id)?.abort();
});
process.on('disconnect', () => {
  for (const calledOff of running.values()) calledOff.abort();
});
// Ignore termination signals: the launcher exits only when its parent does.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined);
