import { Command, InvalidArgumentError, Option } from 'commander';
import { parentGone, readContainer, runHaproxy, sizeFor } from '@haptic/agent/supervisor';
import { createLogger, stopSignal, type LogLevel } from '@haptic/core/host';
import { agentFolders, exitWithParent, healthAddress, type FolderFlags } from '../agent-flags.ts';
import { examples, milliseconds, shared } from '../flags.ts';

interface HaproxyFlags extends FolderFlags {
  readonly haproxy?: string;
  readonly drain: number;
  readonly bootstrapBind?: readonly string[];
  readonly health?: { readonly host: string; readonly port: number };
  readonly threads?: number;
  readonly maxConnections?: number;
  readonly cpuRequest?: number;
  readonly exitWithParent: boolean;
  readonly logLevel: LogLevel;
}

export function haproxyCommand(): Command {
  const command = new Command('haproxy')
    .description(
      "Run HAProxy on the agent's files, and restart it if it ends. It loads the applied configuration, else the last known good one, else a bootstrap configuration that answers 503. The entry point of the HAProxy container.",
    )
    .addOption(shared.haproxy())
    .addOption(
      new Option('--drain <duration>', 'how long requests may finish at shutdown')
        .argParser(milliseconds)
        .default(30_000, '30s')
        .env('HAPTIC_DRAIN'),
    )
    .addOption(
      new Option(
        '--bootstrap-bind <address...>',
        'addresses that answer 503 until the first plan is loaded',
      ).env('HAPTIC_BOOTSTRAP_BIND'),
    )
    .addOption(
      new Option('--health <host:port>', 'plain HTTP: /readyz for the probe')
        .argParser(healthAddress)
        .env('HAPTIC_HAPROXY_HEALTH'),
    )
    .addOption(
      count('--threads <number>', "default: by the container's CPUs; 0: HAProxy's choice", 'HAPTIC_THREADS'),
    )
    .addOption(
      count(
        '--max-connections <number>',
        "default: by the container's memory; 0: HAProxy's choice",
        'HAPTIC_MAX_CONNECTIONS',
      ),
    )
    .addOption(count('--cpu-request <cores>', 'what the container requests in a pod', 'HAPTIC_CPU_REQUEST'))
    .addOption(exitWithParent())
    .addOption(shared.logLevel('info'))
    .addHelpText('after', examples(['haptic haproxy --base-dir /var/lib/haptic --socket-dir /run/haptic']));
  for (const option of agentFolders()) command.addOption(option);
  return command.action(run);
}

function count(flag: string, description: string, variable: string): Option {
  return new Option(flag, description).env(variable).argParser((text) => {
    if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('expected a whole number');
    return Number(text);
  });
}

async function run(flags: HaproxyFlags): Promise<void> {
  using stop = stopSignal();
  const log = createLogger({ level: flags.logLevel });
  const size = sizeFor(readContainer(flags.cpuRequest));
  await runHaproxy({
    binary: flags.haproxy ?? 'haproxy',
    baseDir: flags.baseDir,
    socketDir: flags.socketDir,
    drain: flags.drain,
    bootstrapBinds: flags.bootstrapBind ?? [],
    size: { threads: flags.threads ?? size.threads, connections: flags.maxConnections ?? size.connections },
    health: flags.health,
    log,
    signal: stop.signal,
    ...(flags.exitWithParent && { parentGone: parentGone(process.stdin) }),
  });
  log.flush();
}
