import { setTimeout as sleep } from 'node:timers/promises';
import { Command, InvalidArgumentError, Option } from 'commander';
import { stopSignal } from '@haptic/core/host';
import { messageOf } from '@haptic/core/tools';
import { KEPT_MINUTES, printable, TOP_ORDERS, type Questions } from '@haptic/inspect/client';
import { examples, milliseconds } from '../flags.ts';
import { ask, findUp } from '../inspect/ask.ts';
import { addControllerFlags, type TargetFlags } from '../inspect/target.ts';
import { print } from '../inspect/text.ts';
import { topLines } from '../inspect/top-text.ts';
import type { Terminal } from '../terminal.ts';

interface TopFlags extends TargetFlags {
  readonly sort: (typeof TOP_ORDERS)[number];
  readonly minutes: number;
  readonly limit: number;
  readonly interval: number;
  readonly once?: true;
  readonly watch?: true;
}

export function topCommand(terminal: Terminal): Command {
  const command = new Command('top')
    .summary('Show requests, errors and latency by route.')
    .description(
      'Show the state and the traffic of routes, summed over all HAProxy pods. In a terminal the table updates itself until Ctrl-C.',
    )
    .argument('[search]', 'words of a host and path, a Service, an object or a problem')
    .addOption(
      new Option('--sort <order>', 'which routes come first').choices(TOP_ORDERS).default('requests'),
    )
    .option(
      '--minutes <number>',
      `the time that the figures cover, up to ${KEPT_MINUTES}`,
      upTo(KEPT_MINUTES),
      1,
    )
    .option('--limit <number>', 'how many routes to show', upTo(1_000_000), 20)
    .addOption(new Option('--once', 'print one table, also in a terminal').conflicts('watch'))
    .option('--watch', 'go on printing, also into a pipe or as JSON')
    .addOption(
      new Option('--interval <duration>', 'the time between updates')
        .argParser(milliseconds)
        .default(milliseconds('2s'), '2s'),
    );
  return addControllerFlags(command)
    .addHelpText(
      'after',
      examples(['haptic top', 'haptic top --sort errors --minutes 15', 'haptic top shop.example -o json']),
    )
    .action(async (search: string | undefined, flags: TopFlags) => {
      const { sort, minutes, limit } = flags;
      const controller = flags.controller ?? findUp(flags, terminal);
      await show({ search, sort, minutes, limit }, { ...flags, ...(controller && { controller }) }, terminal);
    });
}

/** Only the first question may fail the command: the table outlives a rollout of the controllers. */
async function show(question: Questions['top'], flags: TopFlags, terminal: Terminal): Promise<void> {
  const clear = flags.output === 'text' && !flags.once ? terminal.clear : undefined;
  using stop = stopSignal();
  const update = async (): Promise<void> => {
    const answer = await ask('top', question, flags, terminal);
    clear?.();
    print(answer, topLines, flags.output, terminal);
  };
  await update();
  if (clear === undefined && !flags.watch) return;
  const pause = () => sleep(Math.max(100, flags.interval), true, { signal: stop.signal }).catch(() => false);
  while (await pause()) {
    await update().catch((error: unknown) => {
      if (!stop.signal.aborted) terminal.err(`warning: no new figures: ${printable(messageOf(error))}`);
    });
  }
}

function upTo(most: number): (text: string) => number {
  return (text) => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`expected a whole number from 1 to ${most}`);
  };
}
