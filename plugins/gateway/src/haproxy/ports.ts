import { perObject } from '@haptic/collections';
import type { ObjectRef } from '@haptic/core/contract';
import { isStapled, objectRef, readKeyPair } from '@haptic/routing';
import { isFault } from '../api/common.ts';
import type { Port } from '../gateways/gateway.ts';
import type { GatewayListener } from '../gateways/listener.ts';
import { httpPool } from '../gateways/pod-ports.ts';
import { bindsOf, type Socket, type Sockets } from '../gateways/sockets.ts';
import type { Topology } from '../gateways/topology.ts';
import type { Settings } from '../settings.ts';
import { crtList, type CrtLine, type CrtOptions } from './crt-list.ts';

export interface BoundPort {
  readonly key: string;
  readonly binds: readonly string[];
}

/** A port with listeners for HTTPS, TLS or TCP. */
export interface ConnectionPort extends BoundPort {
  /** Whether the port routes at the connection level (TCP or SNI), before or instead of HTTP routing. */
  readonly isStream: boolean;
  readonly isTls: boolean;
  readonly https: readonly CrtLine[];
  /** The crt-list lines of the listeners with protocol `TLS` that terminate TLS. */
  readonly terminated: readonly CrtLine[];
  readonly clients: GatewayListener['clients'];
  /** Of the section that a port for streams has. */
  readonly objects: readonly ObjectRef[];
}

/** The ports of Gateways that need a bind of their own, because they do not share one with Ingresses. */
export function ownSockets(sockets: Sockets): readonly (readonly [Port, Socket])[] {
  return [...sockets].flatMap(([port, socket]) =>
    isFault(socket) || socket.isShared ? [] : [[port, socket] as const],
  );
}

export function plainPorts(topology: Topology): readonly BoundPort[] {
  const pool = topology.classes.size > 0 ? httpPool(topology.settings) : [];
  const used = ownSockets(topology.sockets).flatMap(([{ transport }, socket]) =>
    transport === 'http' ? [socket] : [],
  );
  const byKey = new Map([...pool, ...used].map((socket) => [socket.key, boundAt(socket, topology.settings)]));
  return Array.from(byKey, ([key, binds]) => ({ key, binds }));
}

const described = perObject((optionsOf: CrtOptions) => perObject((port: Port) => describe(port, optionsOf)));

export function connectionPorts(
  sockets: Sockets,
  settings: Settings,
  optionsOf: CrtOptions,
): readonly ConnectionPort[] {
  return ownSockets(sockets).flatMap(([port, socket]) => {
    if (port.transport !== 'tls' && port.transport !== 'tcp') return [];
    return [{ ...described(optionsOf)(port), key: socket.key, binds: boundAt(socket, settings) }];
  });
}

export function boundAt(socket: Socket, { movedBinds }: Settings): readonly string[] {
  return bindsOf(socket).map((address) => movedBinds[address] ?? address);
}

/** The options of crt-list lines: OCSP stapling, and what policies say. */
export function crtOptions({ ssl }: Settings, handshakes: ReadonlyMap<GatewayListener, string>): CrtOptions {
  return (listener, secret) => {
    const pair = readKeyPair(secret);
    const ocsp = 'responder' in pair && isStapled(pair.responder, ssl.ocsp) && 'ocsp-update on';
    return [ocsp, handshakes.get(listener)].filter(Boolean).join(' ');
  };
}

export function isStream({ listeners }: Port): boolean {
  return listeners.values().some(({ protocol }) => protocol === 'TLS' || protocol === 'TCP');
}

function describe(port: Port, optionsOf: CrtOptions): Omit<ConnectionPort, keyof BoundPort> {
  const listeners = [...port.listeners.values()];
  return {
    isStream: isStream(port),
    isTls: port.transport === 'tls',
    https: crtList(port, 'HTTPS', optionsOf),
    terminated: crtList(port, 'TLS', optionsOf),
    clients: listeners.find(({ clients }) => clients)?.clients,
    objects: isStream(port) ? [...new Set(listeners.map(({ owner }) => objectRef(owner)))] : [],
  };
}
