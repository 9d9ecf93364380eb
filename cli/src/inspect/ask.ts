import type { Answers, Questions } from '@haptic/inspect/client';
import { withTimeout } from '../cluster-command.ts';
import type { Terminal } from '../terminal.ts';
import { inCluster } from './cluster.ts';
import { atUrl, type Remote } from './remote.ts';
import type { TargetFlags } from './target.ts';

export async function openRemote(flags: TargetFlags, signal: AbortSignal): Promise<Remote> {
  return flags.controller === undefined ? await inCluster(flags, signal) : atUrl(flags.controller);
}

/** Sends an inspection query to a running controller, or answers it locally from the folders of `--resources`. */
export function ask<Name extends keyof Questions>(
  name: Name,
  question: Questions[Name],
  flags: TargetFlags,
  terminal: Terminal,
): Promise<Answers[Name]> {
  return withTimeout(flags.timeout, async (signal) => {
    if (flags.resources !== undefined) {
      // Imported lazily: loading all plugins takes longer than querying a running controller.
      const { askFolders } = await import('./folders.ts');
      return (await askFolders(name, question, { flags, terminal, signal })) as Answers[Name];
    }
    await using remote = await openRemote(flags, signal);
    return await remote.ask<Answers[Name]>(name, question, signal);
  });
}
