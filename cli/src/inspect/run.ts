import { createLogger } from '@haptic/core/host';
import type { Run } from '@haptic/inspection/render';
import type { Terminal } from '../terminal.ts';
import { logLines } from '../up/log-lines.ts';

export interface CommandRun<Flags> {
  readonly flags: Flags;
  readonly terminal: Terminal;
  readonly signal: AbortSignal;
}

/** Its log lacks the warning about a missing HAProxy: only `doctor` needs one, and reports its absence itself. */
export function localRun<Flags>({ flags, terminal, signal }: CommandRun<Flags>): Run<Flags> {
  const destination = logLines(terminal, ({ msg }) => msg.startsWith('no HAProxy'));
  const log = createLogger({ level: 'warn', destination, pretty: false });
  return { flags, log, progress: terminal.progress, signal };
}
