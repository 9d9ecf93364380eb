import { Refused } from '@haptic/core/contract';
import type { Answers, Questions } from '@haptic/inspect/client';
import { loadKubeConfig } from '@haptic/kube';
import { inCluster } from '@haptic/inspection/cluster';
import { atUrl, type Remote } from '@haptic/inspection/remote';
import { withTimeout } from '../cluster-command.ts';
import type { Terminal } from '../terminal.ts';
import { isStartedHere, runningUps } from '../up/running.ts';
import type { TargetFlags } from './target.ts';

export async function openRemote(
  flags: TargetFlags,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<Remote> {
  const url = flags.controller ?? findUp(flags, terminal);
  return url === undefined ? await inCluster(flags, signal) : atUrl(url);
}

/**
 * The page of the `haptic up` that a command without a target means: one that was started in this folder, or else, if there is no
 * kubeconfig, any. @throws Refused if there are several.
 */
export function findUp(flags: TargetFlags, { err }: Terminal): string | undefined {
  if ((flags.namespace ?? flags.configName ?? flags.context ?? flags.kubeconfig) !== undefined)
    return undefined;
  const all = runningUps();
  const here = all.filter(isStartedHere);
  const ups = here.length > 0 || all.length === 0 || hasKubeconfig() ? here : all;
  if (ups.length > 1) {
    const choices = ups.map(({ page, cwd }) => `\n  --controller ${page}  (started in ${cwd})`);
    throw new Refused(`"haptic up" runs ${ups.length} times; choose one:${choices.join('')}`);
  }
  if (ups[0] !== undefined)
    err(`asking "haptic up" at ${ups[0].page}; --context or --namespace asks a cluster`);
  return ups[0]?.page;
}

function hasKubeconfig(): boolean {
  try {
    loadKubeConfig({});
    return true;
  } catch {
    return false;
  }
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
      const { askFolders } = await import('@haptic/inspection/folders');
      const { localRun } = await import('./run.ts');
      return (await askFolders(name, question, localRun({ flags, terminal, signal }))) as Answers[Name];
    }
    await using remote = await openRemote(flags, terminal, signal);
    return await remote.ask<Answers[Name]>(name, question, signal);
  });
}
