import { Command } from 'commander';
import { connect } from '@haptic/upgrade/connect';
import {
  applyDefinition,
  refuseForeign,
  shippedDefinitions,
  type AppliedDefinition,
} from '@haptic/upgrade/crds/apply';
import { checkChartVersion } from '@haptic/upgrade/preflight/version-guard';
import { addClusterFlags, expectChartVersion, withTimeout, type ClusterFlags } from '../cluster-command.ts';
import { examples } from '../flags.ts';
import type { Terminal } from '../terminal.ts';

interface ApplyFlags extends ClusterFlags {
  readonly expectChartVersion?: string;
}

export function applyCrdsCommand(terminal: Terminal): Command {
  return addClusterFlags(new Command('apply-crds'), '1m')
    .description(
      'Create or update the definitions of the configuration kinds. Those of a newer release stay.',
    )
    .addOption(expectChartVersion())
    .addHelpText(
      'after',
      examples(['haptic apply-crds', 'haptic apply-crds --context staging --output json']),
    )
    .action((flags: ApplyFlags) => applyCrds(flags, terminal));
}

async function applyCrds(flags: ApplyFlags, { out }: Terminal): Promise<void> {
  await checkChartVersion(flags.expectChartVersion);
  await using api = connect(flags);
  const definitions: AppliedDefinition[] = [];
  await withTimeout(flags.timeout, async (signal) => {
    const shipped = await shippedDefinitions();
    await refuseForeign(api, shipped, signal);
    for (const definition of shipped) {
      const applied = await applyDefinition(api, definition, signal);
      definitions.push(applied);
      const why = applied.outcome === 'kept' ? `: it is of the newer release ${applied.version}` : '';
      if (flags.output === 'text') out(`${applied.name} ${applied.outcome}${why}`);
    }
  });
  if (flags.output === 'json') out(JSON.stringify({ definitions }));
}
