import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { Command } from 'commander';
import { stopSignal } from '@haptic/core/host';
import { inCluster } from '@haptic/inspection/cluster';
import { examples, portNumber, shared } from '../flags.ts';
import { findUp } from '../inspect/ask.ts';
import { addInstallationFlags, type TargetFlags } from '../inspect/target.ts';
import type { Terminal } from '../terminal.ts';

interface PageFlags extends TargetFlags {
  readonly port?: number;
}

export function pageCommand(terminal: Terminal): Command {
  return addInstallationFlags(new Command('page'))
    .description("Serve the page of a cluster's controller on this machine, until Ctrl-C.")
    .option('--port <port>', 'the port on the loopback interface (default: a free one)', portNumber)
    .addOption(shared.output())
    .addHelpText('after', examples(['haptic page', 'haptic page -n haptic --port 9000']))
    .action((flags: PageFlags) => servePage(flags, terminal));
}

async function servePage(flags: PageFlags, terminal: Terminal): Promise<void> {
  const { out, err } = terminal;
  const page = findUp(flags, terminal);
  if (page !== undefined) return out(flags.output === 'json' ? JSON.stringify({ url: page }) : page);
  using stop = stopSignal();
  const { signal } = stop;
  await using first = await inCluster(flags, signal);
  await first.ask('status', {}, signal);
  const server = createServer((client) => {
    client.on('error', () => {});
    forward(client, flags, signal).catch((error: Error) => {
      client.destroy();
      if (!signal.aborted) err(`warning: ${error.message}`);
    });
  });
  await once(server.listen({ host: '127.0.0.1', port: flags.port ?? 0, signal }), 'listening');
  const url = `http://localhost:${(server.address() as AddressInfo).port}/inspect/`;
  out(flags.output === 'json' ? JSON.stringify({ url }) : `${url}  (Ctrl-C ends it)`);
  await once(server, 'close');
}

/** Each connection finds the leader anew, so that the page outlives a rollout of the controllers. */
async function forward(client: Socket, flags: PageFlags, signal: AbortSignal): Promise<void> {
  await using remote = await inCluster(flags, signal);
  const upstream = await remote.connect();
  // Either side may close at any time.
  await Promise.allSettled([
    pipeline(client, upstream, { signal }).finally(() => upstream.destroy()),
    pipeline(upstream, client, { signal }),
  ]);
}
