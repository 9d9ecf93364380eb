import type { RuntimeServer, ServerOperation, BackendOperation } from '@haptic/core/contract';
import { command, type Command } from '../haproxy/command.ts';

const MOVED = /^(?:IP|port) changed from |^nothing changed$/;

export function addServer(backend: string, server: RuntimeServer): Command[] {
  const { name, address, port, weight, keywords, guid } = server;
  const host = address.includes(':') ? `[${address}]` : address;
  const words = ['weight', String(weight), ...keywords, 'guid', guid];
  const added = command(
    ['add', 'server', `${backend}/${name}`, `${host}:${port}`, ...words],
    /^New server registered\.$/,
  );
  return [added, ...enableServer(backend, server)];
}

/** HAProxy adds a server in maintenance and with health checks disabled. */
function enableServer(backend: string, { name, checked, state }: RuntimeServer): Command[] {
  const server = `${backend}/${name}`;
  return [
    ...(checked ? [command(['enable', 'health', server])] : []),
    ...(state === 'ready' ? [command(['enable', 'server', server])] : []),
  ];
}

/** Returns a server to service that was disabled and not yet deleted. */
export function reenableServer(backend: string, server: RuntimeServer): Command[] {
  const { name, address, port, weight } = server;
  return [
    setAddress(`${backend}/${name}`, { address, port }),
    setWeight(`${backend}/${name}`, weight),
    ...enableServer(backend, server),
  ];
}

export function setServer(op: Extract<ServerOperation, { op: 'server.set' }>): Command[] {
  const server = `${op.backend}/${op.name}`;
  return [
    ...(op.endpoint === undefined ? [] : [setAddress(server, op.endpoint)]),
    ...(op.weight === undefined ? [] : [setWeight(server, op.weight)]),
    ...(op.state === undefined ? [] : [command(['set', 'server', server, 'state', op.state])]),
  ];
}

export function disableServer(backend: string, name: string): Command {
  return command(['disable', 'server', `${backend}/${name}`]);
}

/** Waits until no connection to the server is left. */
export function awaitServer(backend: string, name: string, delay: string): Command {
  return command(['wait', delay, 'srv-removable', `${backend}/${name}`], /^Done\.$/);
}

export function deleteServer(backend: string, name: string): Command {
  return command(['del', 'server', `${backend}/${name}`], /^Server deleted\.$/);
}

function setAddress(server: string, { address, port }: { address: string; port: number }): Command {
  return command(['set', 'server', server, 'addr', address, 'port', String(port)], MOVED);
}

function setWeight(server: string, weight: number): Command {
  return command(['set', 'server', server, 'weight', String(weight)]);
}

/** The success reply to `add backend`. The `$` rejects a reply that goes on to warn that the backend cannot take servers at run time. */
const REGISTERED = /^New backend registered\.$/;

export function addBackend(op: Extract<BackendOperation, { op: 'backend.add' }>): Command[] {
  const { name, profile, mode, guid, servers } = op;
  return [
    command(['add', 'backend', name, 'from', profile, 'mode', mode, 'guid', guid], REGISTERED),
    ...servers.flatMap((server) => addServer(name, server)),
    command(['publish', 'backend', name], /^Backend published\.$/),
  ];
}

/** Takes a backend out of service; it is deleted later. */
export function disableBackend(op: Extract<BackendOperation, { op: 'backend.del' }>): Command[] {
  return [
    command(['unpublish', 'backend', op.name], /^Backend unpublished\.$/),
    ...op.servers.map((server) => disableServer(op.name, server)),
  ];
}

export function awaitBackend(name: string, delay: string): Command {
  return command(['wait', delay, 'be-removable', name], /^Done\.$/);
}

export function deleteBackend(name: string): Command {
  return command(['del', 'backend', name], /^Backend deleted\.$/);
}
