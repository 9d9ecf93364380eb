import { Command, InvalidArgumentError, Option } from 'commander';
import { Refused } from '@haptic/core/contract';
import type { DiffReport } from '@haptic/inspect/client';
import { withTimeout } from '../cluster-command.ts';
import { Negative } from '../exit.ts';
import { examples } from '../flags.ts';
import type { CommandRun } from '../inspect/run.ts';
import { addTargetFlags, repeated, type DiffFlags } from '../inspect/target.ts';
import { diffLines, hasChanges, print } from '../inspect/text.ts';
import type { Terminal } from '../terminal.ts';

export function diffCommand(terminal: Terminal): Command {
  const command = new Command('diff')
    .summary('Show what a change would do.')
    .description(
      'Show what a change would do to routes and certificates, and whether it needs a reload. Exit code 1: something changes.',
    )
    .argument('[dir...]', 'one folder of objects to apply to the cluster, or an old and a new folder')
    .option('--text', 'also show the changed lines of the rendered files')
    .addOption(
      new Option('--release', "compare the cluster's release with the chart of this program").conflicts(
        'newConfig',
      ),
    )
    .addOption(
      new Option('-f, --values <file>', 'values of the next release; may be repeated')
        .argParser(repeated)
        .implies({ release: true })
        .conflicts('newConfig'),
    )
    .option('--helm <path>', 'the Helm program', 'helm')
    .option(
      '--haproxy-version <version>',
      "plan for this version (default: the cluster's, or that of --haproxy)",
      fullVersion,
    );
  return addTargetFlags(
    command,
    new Option('--new-config <dir>', 'the folder of the configuration after the change'),
  )
    .addHelpText(
      'after',
      examples([
        'haptic diff ./kubernetes',
        'haptic diff ./old ./new --text',
        'haptic diff ./kubernetes ./kubernetes --new-config ./libraries',
        'haptic diff --release -f values.yaml',
      ]),
    )
    .action(async (folders: readonly string[], flags: DiffFlags) => {
      const report = await withTimeout(flags.timeout, (signal) =>
        compare(folders, { flags, terminal, signal }),
      );
      print(report, diffLines, flags.output, terminal);
      if (hasChanges(report)) throw new Negative();
    });
}

async function compare(folders: readonly string[], run: CommandRun<DiffFlags>): Promise<DiffReport> {
  const { release, newConfig, controller, resources, haproxyVersion } = run.flags;
  const [first = '', second = ''] = folders;
  const local = async () => (await import('../inspect/run.ts')).localRun(run);
  const isOfConfig = release === true || newConfig !== undefined;
  if (folders.length === 2 && !release)
    return await (await import('@haptic/inspection/folders')).diffFolders(first, second, await local());
  if (resources !== undefined)
    throw new Refused('--config needs an old and a new folder of objects, which may be the same');
  if (folders.length === 1 && !isOfConfig) {
    if (haproxyVersion !== undefined)
      throw new Refused('a controller plans for its own pods; leave out --haproxy-version');
    return await (await import('../inspect/diff-objects.ts')).diffObjects(first, run);
  }
  if (folders.length === 0 && isOfConfig && controller === undefined)
    return await (await import('@haptic/inspection/diff-release')).diffRelease(await local());
  throw new Refused(
    'expected one folder, two folders, or for a cluster --release or --new-config alone; see `haptic help diff`',
  );
}

function fullVersion(text: string): string {
  if (!/^\d+\.\d+(?:\.\d+)?$/.test(text)) throw new InvalidArgumentError('expected a version such as 3.2');
  return `${text}.0`.split('.', 3).join('.');
}
