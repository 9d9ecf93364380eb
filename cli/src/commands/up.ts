import { isIP } from 'node:net';
import { Command, InvalidArgumentError, Option } from 'commander';
import { Refused } from '@haptic/core/contract';
import { createLogger, stopSignal, type LogLevel } from '@haptic/core/host';
import { compose } from '@haptic/presets/compose';
import { localPreset } from '@haptic/presets';
import { healthAddress } from '../agent-flags.ts';
import { examples, mandatory, portNumber, shared } from '../flags.ts';
import { runController } from '../run-controller.ts';
import type { Terminal } from '../terminal.ts';
import { assertPortFree } from '../up/assert-port-free.ts';
import { jsonReporter } from '../up/json-reporter.ts';
import { isReported, logLines } from '../up/log-lines.ts';
import { reporterPlugin } from '../up/reporter-plugin.ts';
import { textReporter } from '../up/text-reporter.ts';

interface UpFlags {
  readonly resources: readonly string[];
  readonly annotations?: readonly string[];
  readonly config?: string;
  readonly httpAddress: string;
  readonly httpPort: number;
  readonly httpsPort?: number;
  readonly hostConfig?: string;
  readonly agentConfig?: string;
  readonly agentHealth?: { readonly host: string; readonly port: number };
  readonly haproxy?: string;
  readonly output: 'text' | 'json';
  readonly logLevel: LogLevel;
}

const USUAL_HTTPS_PORT = 8443;

export function upCommand(terminal: Terminal): Command {
  return new Command('up')
    .description(
      'Serve a folder of Kubernetes objects on this machine, with a controller, an agent and HAProxy.',
    )
    .addOption(mandatory(shared.resources()))
    .addOption(shared.config())
    .addOption(shared.annotations())
    .addOption(
      new Option('--http-port <port>', 'the port for http')
        .argParser(portNumber)
        .default(8080)
        .env('HAPTIC_HTTP_PORT'),
    )
    .addOption(
      new Option(
        '--https-port <port>',
        `the port for https; 0 turns it off (default: ${USUAL_HTTPS_PORT} if it is free)`,
      )
        .argParser((text) => (text === '0' ? 0 : portNumber(text)))
        .env('HAPTIC_HTTPS_PORT'),
    )
    .addOption(
      new Option('--http-address <ip>', 'the address for both; 0.0.0.0 for every interface')
        .argParser(ipAddress)
        .default('127.0.0.1')
        .env('HAPTIC_HTTP_ADDRESS'),
    )
    .addOption(shared.haproxy())
    .addOption(shared.hostConfig())
    .addOption(
      new Option('--agent-config <file>', "the agent's plugins and their options").env(
        'HAPTIC_AGENT_HOST_CONFIG',
      ),
    )
    .addOption(
      new Option('--agent-health <host:port>', 'where the agent serves /metrics, with the metrics by route')
        .argParser(healthAddress)
        .env('HAPTIC_AGENT_HEALTH'),
    )
    .addOption(shared.output())
    .addOption(shared.logLevel('warn'))
    .addHelpText(
      'after',
      examples([
        'haptic up --resources ./kubernetes',
        'haptic up --resources ./ingresses --resources ./endpoints --http-port 9000',
        'haptic up --resources ./kubernetes --config ./libraries --output json',
      ]),
    )
    .action((flags: UpFlags) => up(flags, terminal));
}

async function up(flags: UpFlags, terminal: Terminal): Promise<void> {
  using stop = stopSignal();
  const forPeople = flags.output === 'text';
  const reporter = forPeople ? textReporter(terminal) : jsonReporter(terminal);
  const log = createLogger({
    level: flags.logLevel,
    destination: forPeople ? logLines(terminal, isReported) : process.stderr,
    pretty: false,
  });
  await assertPortFree(flags.httpAddress, flags.httpPort, '--http-port or HAPTIC_HTTP_PORT');
  if (flags.agentHealth)
    await assertPortFree(flags.agentHealth.host, flags.agentHealth.port, '--agent-health');
  const httpsPort = await httpsPortOf(flags);
  reporter.starting();
  const host = isIP(flags.httpAddress) === 6 ? `[${flags.httpAddress}]` : flags.httpAddress;
  const settings = {
    listeners: { i80: { bind: `${host}:${flags.httpPort}` } },
    gateway: { addresses: [flags.httpAddress], lowPortOffset: 10_000 },
    ssl: {
      listeners: httpsPort === undefined ? {} : { 'i80-tls': { bind: `${host}:${httpsPort}` } },
      redirect: { port: httpsPort ?? 443 },
    },
  };
  const preset = localPreset(
    flags,
    { ...flags, settings, watch: true },
    flags.agentConfig,
    flags.agentHealth,
  );
  const reporting = reporterPlugin(reporter, `http://localhost:${flags.httpPort}`, httpsPort);
  const controller = await compose({
    preset,
    hostConfig: flags.hostConfig,
    builtIn: [{ plugin: reporting.plugin }],
    log,
  });
  stop.signal.addEventListener('abort', () => reporter.stopping(), { once: true });
  reporting.watch(controller);
  await runController(controller, stop.signal, log);
}

/** The port for https; undefined if it is off, as when another program has the usual port. */
async function httpsPortOf({ httpAddress, httpPort, httpsPort }: UpFlags): Promise<number | undefined> {
  const choices = '--https-port or HAPTIC_HTTPS_PORT';
  if (httpsPort === 0) return undefined;
  if (httpsPort === undefined) {
    const isFree = assertPortFree(httpAddress, USUAL_HTTPS_PORT, choices).then(() => true);
    return httpPort !== USUAL_HTTPS_PORT && (await isFree.catch(() => false)) ? USUAL_HTTPS_PORT : undefined;
  }
  if (httpsPort === httpPort) {
    throw new Refused(`port ${httpPort} is for http and https; choose another with ${choices}`);
  }
  await assertPortFree(httpAddress, httpsPort, choices);
  return httpsPort;
}

function ipAddress(text: string): string {
  if (isIP(text) === 0) throw new InvalidArgumentError('expected an IP address');
  return text;
}
