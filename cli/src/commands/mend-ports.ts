import { Command, InvalidArgumentError, Option } from 'commander';
import { z } from '@haptic/core/contract';
import { deleteObject, type Resource } from '@haptic/kube';
import { connect } from '@haptic/upgrade/connect';
import { checkChartVersion } from '@haptic/upgrade/preflight/version-guard';
import { mendPorts, Service } from '@haptic/upgrade/prepare/service-ports';
import { addClusterFlags, expectChartVersion, withTimeout, type ClusterFlags } from '../cluster-command.ts';
import { examples } from '../flags.ts';
import type { Terminal } from '../terminal.ts';

interface Flags extends ClusterFlags {
  readonly service: readonly [Service, ...Service[]];
  readonly deleteBudget?: string;
  readonly expectChartVersion?: string;
}

const budgets: Resource = {
  apiVersion: 'policy/v1',
  resource: 'poddisruptionbudgets',
  kind: 'PodDisruptionBudget',
  namespaced: true,
};

export function mendPortsCommand(terminal: Terminal): Command {
  return addClusterFlags(new Command('mend-ports'), '1m')
    .description('Give live Services TCP and UDP on one port, which a patch of Helm cannot. For a hook.')
    .addOption(
      new Option('--service <json>', 'a Service of the release; may be repeated')
        .argParser((text, before: readonly Service[] | undefined) => [...(before ?? []), parseService(text)])
        .makeOptionMandatory(),
    )
    .option('--delete-budget <name>', 'then delete the PodDisruptionBudget that holds the release back')
    .addOption(expectChartVersion())
    .addHelpText('after', examples(['haptic mend-ports --service "$(cat service.json)"']))
    .action((flags: Flags) => run(flags, terminal));
}

function parseService(text: string): Service {
  try {
    return Service.parse(JSON.parse(text));
  } catch (error) {
    const problem = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
    throw new InvalidArgumentError(`expected a Service as JSON: ${problem}`);
  }
}

async function run(flags: Flags, { out }: Terminal): Promise<void> {
  await checkChartVersion(flags.expectChartVersion);
  await using api = connect(flags);
  const services: object[] = [];
  await withTimeout(flags.timeout, async (signal) => {
    for (const service of flags.service) {
      const { name } = service.metadata;
      const outcome = await mendPorts(api, service, signal);
      services.push({ name, outcome });
      if (flags.output === 'text') out(`${name} ${outcome}`);
    }
    if (flags.deleteBudget === undefined) return;
    const { namespace } = flags.service[0].metadata;
    await deleteObject(api, { resource: budgets, namespace, name: flags.deleteBudget }, {}, { signal });
  });
  if (flags.output === 'json') out(JSON.stringify({ services }));
}
