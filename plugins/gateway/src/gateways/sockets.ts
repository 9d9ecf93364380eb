import { sha256 } from '@haptic/core/tools';
import { Fault } from '../api/common.ts';
import type { Settings } from '../settings.ts';
import { wantedAddresses, type Gateway, type Port } from './gateway.ts';

/** Where HAProxy listens for a port of a Gateway. */
export interface Socket {
  /** The socket's name in the routing maps, such as `i80`. A route refers to it by `listener.portKey`. */
  readonly key: string;
  /** An empty address is every IPv4 address. */
  readonly addresses: readonly string[];
  readonly port: number;
  /** True if the socket is one of `settings.listeners`, and so is shared with Ingresses. */
  readonly isShared?: boolean;
}

export type Sockets = ReadonlyMap<Port, Socket | Fault>;

const FIRST_UNPRIVILEGED = 1024;
const EVERY_ADDRESS = ['', '*', '0.0.0.0', '::'];

export function bindsOf({ addresses, port }: Socket): readonly string[] {
  return addresses.map((address) => `${address.includes(':') ? `[${address}]` : address}:${port}`);
}

/**
 * Assigns the addresses and ports that HAProxy binds when Gateways get no Services. If two Gateways collide, the older one wins.
 * @param commonHosts The hostnames of a port that another port has, too.
 */
export function directSockets(
  gateways: readonly Gateway[],
  settings: Settings,
  commonHosts: (port: Port) => readonly string[],
): Sockets {
  const plain = configured(settings.listeners, settings);
  const taken = { tcp: new TakenSockets(), udp: new TakenSockets() };
  for (const socket of [...plain, ...configured(settings.ssl.listeners, settings)]) taken.tcp.add(socket);
  const sharedHosts = new Set<string>();
  const share = (socket: Socket, port: Port): Socket | Fault => {
    const keys = commonHosts(port).map((host) => `${socket.key}/${host}`);
    if (keys.some((key) => sharedHosts.has(key))) {
      return new Fault(
        'PortUnavailable',
        `an older Gateway has a listener with the same hostname on port ${port.number}; choose another one, or set spec.addresses`,
      );
    }
    for (const key of keys) sharedHosts.add(key);
    return socket;
  };
  const place = (gateway: Gateway, port: Port): Socket | Fault => {
    const wanted = wantedAddresses(gateway);
    const shared = plain.find((socket) => socket.port === port.number || socket.key === `i${port.number}`);
    if (shared && port.transport === 'http' && wanted.length === 0) return share(shared, port);
    const addresses = wanted.length > 0 ? wanted : settings.gateway.addresses;
    const number = port.number + (port.number < FIRST_UNPRIVILEGED ? settings.gateway.lowPortOffset : 0);
    const socket = { key: `g${number}x${sha256(addresses.join()).slice(0, 12)}`, addresses, port: number };
    const others = taken[port.transport === 'udp' ? 'udp' : 'tcp'];
    if (others.overlap(socket)) {
      return new Fault(
        'PortUnavailable',
        `an older Gateway or the Ingresses use port ${number}; choose another one, or set spec.addresses`,
      );
    }
    others.add(socket);
    return socket;
  };
  return new Map(gateways.flatMap((gateway) => gateway.ports.map((port) => [port, place(gateway, port)])));
}

function configured(listeners: Settings['listeners'], { movedBinds }: Settings): readonly Socket[] {
  return Object.entries(listeners).map(([name, listener]) => {
    // A test HAProxy listens elsewhere, but Gateways must get the same sockets there.
    const bind =
      Object.keys(movedBinds).find((usual) => movedBinds[usual] === listener.bind) ?? listener.bind;
    const [, address = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(bind) ?? [];
    return { key: name.split('-')[0]!, addresses: [address], port: Number(port), isShared: true };
  });
}

class TakenSockets {
  /** The addresses by port. */
  readonly #taken = new Map<number, Set<string>>();

  add({ port, addresses }: Socket): void {
    const taken = this.#taken.get(port) ?? new Set();
    for (const address of addresses) taken.add(address);
    this.#taken.set(port, taken);
  }

  overlap({ port, addresses }: Socket): boolean {
    const taken = this.#taken.get(port);
    if (taken === undefined) return false;
    return (
      addresses.some((address) => EVERY_ADDRESS.includes(address)) ||
      [...addresses, ...EVERY_ADDRESS].some((address) => taken.has(address))
    );
  }
}
