import { Command, Option } from 'commander';
import { describeRef } from '@haptic/core/contract';
import { createLogger, stopSignal, type LogLevel } from '@haptic/core/host';
import { compose } from '@haptic/presets/compose';
import { onceOnlyPreset } from '@haptic/presets';
import { Negative } from '../exit.ts';
import { examples, mandatory, shared } from '../flags.ts';
import { describeVerdict } from '../describe-verdict.ts';
import type { Terminal } from '../terminal.ts';
import { logLines } from '../up/log-lines.ts';
import { writeTree } from '../write-tree.ts';

interface RenderFlags {
  readonly resources: readonly string[];
  readonly out: string;
  readonly annotations?: readonly string[];
  readonly config?: string;
  readonly hostConfig?: string;
  readonly haproxy?: string;
  readonly output: 'text' | 'json';
  readonly logLevel: LogLevel;
}

export function renderCommand(terminal: Terminal): Command {
  return new Command('render')
    .description(
      'Write the files that a HAProxy pod would get. An invalid configuration is not written (exit code 1).',
    )
    .addOption(mandatory(shared.resources()))
    .addOption(
      mandatory(
        new Option(
          '--out <dir>',
          'the folder to write; an existing one is replaced only if a render wrote it',
        ),
      ),
    )
    .addOption(shared.config())
    .addOption(shared.annotations())
    .addOption(shared.haproxy())
    .addOption(shared.hostConfig())
    .addOption(shared.output())
    .addOption(shared.logLevel('warn'))
    .addHelpText('after', examples(['haptic render --resources ./kubernetes --out ./rendered']))
    .action((flags: RenderFlags) => render(flags, terminal));
}

async function render(flags: RenderFlags, terminal: Terminal): Promise<void> {
  using stop = stopSignal();
  const destination = flags.output === 'text' ? logLines(terminal) : process.stderr;
  const log = createLogger({ level: flags.logLevel, destination });
  await using controller = await compose({
    preset: onceOnlyPreset(flags, flags),
    hostConfig: flags.hostConfig,
    log,
  });
  const { rendered, verdict } = await controller.renderOnce(stop.signal);
  if (verdict?.kind !== 'passed') {
    for (const line of describeVerdict(verdict, terminal.style)) terminal.err(line);
    throw new Negative();
  }
  await writeTree(flags.out, rendered);
  const { entries } = rendered.files;
  const { events } = rendered.plan;
  if (flags.output === 'json') {
    terminal.out(
      JSON.stringify({
        out: flags.out,
        planId: rendered.plan.id,
        files: entries,
        findings: verdict.findings,
        warnings: events,
      }),
    );
    return;
  }
  for (const line of describeVerdict(verdict, terminal.style)) terminal.err(line);
  for (const { object, reason, message } of events) {
    terminal.err(`${terminal.style('warn', 'warning:')} ${describeRef(object)}: ${reason}\n  ${message}`);
  }
  terminal.out(`wrote ${entries.length} files to ${flags.out} (plan ${rendered.plan.id.slice(0, 12)})`);
}
