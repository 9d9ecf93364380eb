import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import { isWithin, proxyHeader } from './addresses.ts';
import type { FlowPool, FlowUser } from './flow-pool.ts';
import { chooseServer, keyOf, type Endpoint, type UdpTarget } from './ports.ts';

/** A client's session with one server. Each flow has its own upstream socket, which maps replies back to the client. */
interface Flow {
  readonly client: Endpoint;
  readonly server: Endpoint;
  readonly socket: Socket;
  readonly idle: NodeJS.Timeout;
  /** Datagrams that came before the socket was connected. */
  waiting: Buffer[] | undefined;
}

/** Beyond this many unsent datagrams of a socket, further ones are dropped. */
const MOST_QUEUED = 256;

/** Forwards the datagrams of one address. A client keeps its server until it is idle or the server is removed. */
export class UdpListener implements FlowUser {
  readonly #socket: Socket;
  readonly #pool: FlowPool;
  /** The session of each client, least recently used first. */
  readonly #flows = new Map<string, Flow>();
  #targets: readonly UdpTarget[] = [];
  #clients: string | undefined;
  /** The servers that get the PROXY protocol. */
  #proxied = new Set<string>();
  #turn = 0;

  private constructor(socket: Socket, pool: FlowPool) {
    this.#socket = socket;
    this.#pool = pool;
    // Socket errors are ignored: each only means a lost datagram.
    socket.on('error', () => {}).on('message', (data, client) => this.#forward(data, client));
  }

  /** @throws Error if the address cannot be bound */
  static async open(at: Endpoint, pool: FlowPool): Promise<UdpListener> {
    const socket = socketFor(at);
    try {
      await once(socket.bind(at.port, at.address), 'listening');
    } catch (error) {
      socket.close();
      throw error;
    }
    return new UdpListener(socket, pool);
  }

  /** @param clients The ranges of addresses that are served; undefined for all. */
  setTargets(targets: readonly UdpTarget[], clients?: string): void {
    this.#targets = targets;
    this.#clients = clients;
    this.#proxied = new Set(
      targets.flatMap(({ proxyProtocol, servers }) => (proxyProtocol ? servers.map(keyOf) : [])),
    );
    const wanted = new Set(targets.flatMap(({ weight, servers }) => (weight > 0 ? servers.map(keyOf) : [])));
    for (const [key, { server, client }] of this.#flows)
      if (!wanted.has(keyOf(server)) || !this.#admits(client)) this.#end(key);
  }

  #admits({ address }: Endpoint): boolean {
    return this.#clients === undefined || isWithin(this.#clients, address);
  }

  endIdlest(): void {
    this.#end(this.#flows.keys().next().value!);
  }

  async close(): Promise<void> {
    this.setTargets([]);
    await this.#socket[Symbol.asyncDispose]();
  }

  #forward(payload: Buffer, client: Endpoint): void {
    const key = keyOf(client);
    const flow = this.#flows.get(key) ?? this.#begin(key, client);
    if (flow === undefined) return;
    this.#flows.delete(key);
    this.#flows.set(key, flow);
    flow.idle.refresh();
    const isProxied = this.#proxied.size > 0 && this.#proxied.has(keyOf(flow.server));
    const data = isProxied ? Buffer.concat([proxyHeader(client, this.#socket.address()), payload]) : payload;
    if (flow.waiting !== undefined) flow.waiting.push(data);
    else if (flow.socket.getSendQueueCount() < MOST_QUEUED) flow.socket.send(data);
  }

  #begin(key: string, client: Endpoint): Flow | undefined {
    if (!this.#admits(client)) return undefined;
    const server = chooseServer(this.#targets, this.#turn++);
    if (server === undefined) return undefined;
    this.#pool.take(this);
    const socket = socketFor(server);
    const end = (): void => {
      if (this.#flows.get(key) === flow) this.#end(key);
    };
    const flow: Flow = { client, server, socket, idle: setTimeout(end, this.#pool.idleMs), waiting: [] };
    // After "port unreachable" the next datagram of the client goes to another server.
    socket.on('error', end);
    socket.on('connect', () => {
      if (this.#flows.get(key) !== flow) return;
      for (const data of flow.waiting ?? []) socket.send(data);
      flow.waiting = undefined;
    });
    socket.on('message', (data) => {
      flow.idle.refresh();
      // The source port 0 means that the client wants no answer.
      if (client.port === 0 || this.#socket.getSendQueueCount() >= MOST_QUEUED) return;
      this.#socket.send(data, client.port, client.address);
    });
    socket.connect(server.port, server.address);
    return flow;
  }

  #end(key: string): void {
    const { idle, socket } = this.#flows.get(key)!;
    this.#flows.delete(key);
    this.#pool.release(this);
    clearTimeout(idle);
    socket.close();
  }
}

function socketFor({ address }: Endpoint): Socket {
  return createSocket(isIPv6(address) ? { type: 'udp6', ipv6Only: true } : { type: 'udp4' });
}
