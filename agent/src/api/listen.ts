import { chmodSync, lstatSync } from 'node:fs';
import { connect } from 'node:net';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { Refused } from '@haptic/core/contract';
import { unlinkIfThere } from '../files/durable.ts';
import { makeFolder } from '../files/make-folder.ts';
import { SOCKET_PATH_LIMIT } from '../protocol/index.ts';

/** Where a server listens. Without TLS only a unix socket or a loopback address is allowed. */
export type ListenAddress =
  { readonly socketPath: string } | { readonly host: string; readonly port: number };

const LOOPBACK = /^(127(\.\d{1,3}){3}|::1|localhost)$/;

/** @throws Refused for an address that other machines could reach without TLS: applies carry private keys. */
export function checkAddress(address: ListenAddress, hasTls: boolean): void {
  if ('socketPath' in address) {
    const { socketPath } = address;
    if (hasTls) refuse(socketPath, 'a unix socket needs no TLS; leave out the certificates');
    if (Buffer.byteLength(socketPath) > SOCKET_PATH_LIMIT)
      refuse(socketPath, `is too long for a socket, expected at most ${SOCKET_PATH_LIMIT} bytes`);
    return;
  }
  const { host } = address;
  // For `localhost`, fastify opens a second server (IPv4 and IPv6), which would not pick up rotated certificates.
  if (hasTls && host === 'localhost') refuse(host, 'expected an address with TLS, e.g. 127.0.0.1 or 0.0.0.0');
  if (hasTls || LOOPBACK.test(host)) return;
  refuse(
    host,
    'is not a loopback address: without TLS expected 127.0.0.1, ::1 or a unix socket, else a certificate, its key and the authorities to trust',
  );
}

function refuse(where: string, message: string): never {
  throw new Refused([{ where, message }]);
}

/** Starts to listen. Returns the address, with the actual port for port 0. */
export async function listen(server: FastifyInstance, address: ListenAddress): Promise<ListenAddress> {
  if ('socketPath' in address) {
    await prepareSocket(address.socketPath);
    await server.listen({ path: address.socketPath });
    chmodSync(address.socketPath, 0o600);
    return address;
  }
  await server.listen({ host: address.host, port: address.port });
  return { host: address.host, port: (server.server.address() as AddressInfo).port };
}

/** Makes the folder of a socket, and removes the socket of a killed process. @throws Refused when a running process listens on it. */
export async function prepareSocket(path: string): Promise<void> {
  // The agent and the supervisor share this folder; the first one to start creates it.
  makeFolder(dirname(path), 0o777);
  const answered = await new Promise<boolean>((resolve) => {
    const socket = connect({ path });
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
  if (answered) refuse(path, 'another process listens on this socket');
  // Remove the path only if it is a socket.
  if (lstatSync(path, { throwIfNoEntry: false })?.isSocket() === false)
    refuse(path, 'exists and is not a socket');
  unlinkIfThere(path);
}
