import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

export interface SlowLoadBalancerOptions {
  /** Addresses of the nodes. */
  readonly nodes: readonly string[];
  readonly nodePort: number;
  readonly healthCheckNodePort: number;
  readonly delayMs: number;
}

const CHECK_MS = 500;
/** A node without a pod drops the packets. */
const CONNECT_MS = 10_000;

/**
 * Stands in for a cloud's load balancer before a Service with `externalTrafficPolicy: Local`. It asks kube-proxy which nodes have a ready pod,
 * and acts on each answer only after a delay. It never tries a second node.
 */
export class SlowLoadBalancer implements AsyncDisposable {
  readonly #options: SlowLoadBalancerOptions;
  readonly #server = createServer((client) => this.#forward(client));
  readonly #sockets = new Set<Socket>();
  readonly #stopped = new AbortController();
  readonly #checking: Promise<void>;
  #targets: readonly string[] = [];
  #turn = 0;

  constructor(options: SlowLoadBalancerOptions) {
    this.#options = options;
    this.#checking = this.#check();
  }

  /** The nodes that get connections. */
  get targets(): readonly string[] {
    return this.#targets;
  }

  /** Returns the port, on 127.0.0.1. */
  async listen(): Promise<number> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopped.abort();
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await this.#checking;
  }

  async #check(): Promise<void> {
    const { nodes, healthCheckNodePort, delayMs } = this.#options;
    const { signal } = this.#stopped;
    const known = new Map<string, boolean>();
    while (!signal.aborted) {
      for (const node of nodes) {
        const url = `http://${node}:${healthCheckNodePort}/healthz`;
        const answer = await fetch(url, { signal: AbortSignal.timeout(5_000) }).catch(() => undefined);
        await answer?.body?.cancel().catch(() => undefined);
        // A busy machine is no change of the node.
        if (answer !== undefined) known.set(node, answer.ok);
      }
      const healthy = nodes.filter((node) => known.get(node));
      setTimeout(() => (this.#targets = healthy), delayMs).unref();
      await sleep(CHECK_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  #forward(client: Socket): void {
    const host = this.#targets[this.#turn++ % this.#targets.length];
    if (host === undefined) return void client.resetAndDestroy();
    const node = connect({ host, port: this.#options.nodePort, timeout: CONNECT_MS });
    node.on('connect', () => node.setTimeout(0)).on('timeout', () => node.destroy(new Error('no answer')));
    for (const [from, to] of [
      [client, node],
      [node, client],
    ] as const) {
      this.#sockets.add(from);
      from.on('error', () => to.destroy()).on('close', () => this.#sockets.delete(from));
      from.pipe(to);
    }
  }
}
