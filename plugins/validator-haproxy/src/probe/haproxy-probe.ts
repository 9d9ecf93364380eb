import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Cancelled, Retry, type ProbeSite, type TrafficProbe, type StandIn } from '@haptic/core/contract';
import { Staging } from '../staging.ts';
import { WorkFolder } from '../work-folder.ts';
import { holdPorts, LOOPBACK } from './held-ports.ts';
import { HaproxySite } from './probe-site.ts';
import { FORWARDED_HEADER } from './send-request.ts';

export interface ProbeOptions {
  /** Absolute path. */
  readonly binary: string;
  readonly maxOutput: number;
}

/** Starts HAProxy processes on rendered files, and ends the remaining ones when disposed. */
export class HaproxyProbe implements TrafficProbe {
  readonly #options: ProbeOptions;
  readonly #folder: WorkFolder;
  readonly #staging: Staging;
  readonly #standIn = new StandInServer();
  readonly #sites = new Set<ProbeSite>();
  #disposed = false;

  constructor(options: ProbeOptions, folder = new WorkFolder()) {
    this.#options = options;
    this.#folder = folder;
    this.#staging = new Staging(folder);
  }

  async open(binds: number, signal: AbortSignal): Promise<ProbeSite> {
    const site = await this.#site(binds);
    this.#sites.add(site);
    if (signal.aborted || this.#disposed) {
      await site[Symbol.asyncDispose]();
      throw new Cancelled('the test was cancelled', { cause: signal.reason });
    }
    return site;
  }

  async dispose(): Promise<void> {
    this.#disposed = true;
    await Promise.allSettled([...this.#sites].map((site) => site[Symbol.asyncDispose]()));
    await this.#standIn.close();
    await this.#staging.dispose();
  }

  async #site(binds: number): Promise<ProbeSite> {
    try {
      const standIn = await this.#standIn.address();
      const folder = await this.#folder.open();
      const ports = await holdPorts(binds);
      const disposed = (): void => void this.#sites.delete(site);
      const parts = { ...this.#options, staging: this.#staging, folder, ports, standIn, disposed };
      const site = new HaproxySite(parts);
      return site;
    } catch (error) {
      throw new Retry(`cannot prepare a place for HAProxy: ${(error as Error).message}`, { cause: error });
    }
  }
}

const LONGEST_ECHO = 2000;

/** HTTP server options that accept every request that HAProxy forwards, even a malformed one. */
const LENIENT = { requireHostHeader: false, insecureHTTPParser: true, maxHeaderSize: 1024 * 1024 };

/** A stub HTTP server that stands in for the backend servers of a test HAProxy. It answers 200 to every request. */
class StandInServer {
  #started: Promise<Server> | undefined;

  /** The first call starts the server. */
  async address(): Promise<StandIn> {
    const server = await (this.#started ??= start());
    const { address, port } = server.address() as AddressInfo;
    return { address, port };
  }

  async close(): Promise<void> {
    const server = await this.#started?.catch(() => undefined);
    if (server === undefined) return;
    const closed = once(server, 'close');
    server.close();
    server.closeAllConnections();
    await closed;
  }
}

async function start(): Promise<Server> {
  const server = createServer(LENIENT, (request, response) => {
    request.resume();
    // The answer must fit into HAProxy's buffer, and a header takes no control characters.
    const echo = request.url!.slice(0, LONGEST_ECHO).replaceAll(/[^!-~]/g, '?');
    response.writeHead(200, { 'content-type': 'text/plain', [FORWARDED_HEADER]: echo }).end('stand-in\n');
  });
  server.listen({ host: LOOPBACK, port: 0 });
  await once(server, 'listening');
  // The server alone does not keep this process running.
  server.unref();
  return server;
}
