import type { X509Certificate } from 'node:crypto';
import type { Server } from 'node:https';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Clock, Log } from '@haptic/core/contract';
import { hasName, sameAuthorities, type Credentials, type FollowedCredentials } from '@haptic/tls';
import { contextOptions } from './tls-options.ts';

export interface ConnectionOptions {
  readonly credentials: FollowedCredentials;
  /** The DNS name in the certificate of a controller. */
  readonly controllerName: string;
  readonly clock: Clock;
  readonly log: Log;
  /** Aborted when the agent stops. */
  readonly signal: AbortSignal;
  /** Called after each failed handshake. */
  readonly refused: () => void;
}

interface Peer {
  readonly certificate: X509Certificate | undefined;
  readonly verifiedBy: Credentials;
}

/** How long a running request may go on after the trusted CAs were replaced, milliseconds. */
const GRACE_MS = 10_000;
/** Shortest time between two log lines with the same reason, milliseconds. */
const QUIET_MS = 60_000;

/**
 * Verifies the clients of the TLS server. Node.js verifies a certificate only when a connection begins, so after a
 * change of the trusted CAs all older connections are closed.
 */
export class ControllerConnections {
  readonly #options: ConnectionOptions;
  readonly #server: Server;
  readonly #peers = new Map<TLSSocket, Peer>();
  /** Connections during their handshake, by the address of the client. */
  readonly #begun = new Map<string, { readonly socket: Socket; readonly verifiedBy: Credentials }>();
  readonly #logged = new Map<string, number>();

  constructor(server: Server, options: ConnectionOptions) {
    this.#server = server;
    this.#options = options;
    server.on('connection', (socket: Socket) => this.#begin(socket));
    server.on('secureConnection', (socket: TLSSocket) => this.#add(socket));
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: TLSSocket) =>
      this.#refuse(error, socket),
    );
    const stop = options.credentials.onChange((next, before) => this.#change(next, before));
    options.signal.addEventListener('abort', stop, { once: true });
  }

  /** Whether the trusted CAs changed since the connection was verified. Requests on such a connection are not answered. */
  isStale(socket: TLSSocket): boolean {
    const peer = this.#peers.get(socket);
    return peer === undefined || !sameAuthorities(peer.verifiedBy, this.#options.credentials.current);
  }

  /** Why the client is not accepted as a controller; undefined when it is. */
  problem(socket: TLSSocket): string | undefined {
    const { controllerName, clock } = this.#options;
    const certificate = this.#peers.get(socket)?.certificate;
    if (certificate === undefined) return 'expected a client certificate';
    if (!hasName(certificate, controllerName))
      return `expected a client certificate with the DNS name "${controllerName}", this one has ${certificate.subjectAltName ?? 'no names'}`;
    if (certificate.validToDate.getTime() < clock.wall()) return 'the client certificate has expired';
    return undefined;
  }

  #begin(socket: Socket): void {
    const key = addressOf(socket);
    this.#begun.set(key, { socket, verifiedBy: this.#options.credentials.current });
    socket.once('close', () => {
      if (this.#begun.get(key)?.socket === socket) this.#begun.delete(key);
    });
  }

  #add(socket: TLSSocket): void {
    const begun = this.#begun.get(addressOf(socket));
    // A socket leaves `#begun` when it closes, so a missing entry means that this connection is closed already.
    if (begun === undefined) return void socket.destroy();
    this.#peers.set(socket, { certificate: socket.getPeerX509Certificate(), verifiedBy: begun.verifiedBy });
    socket.once('close', () => this.#peers.delete(socket));
  }

  #change(next: Credentials, before: Credentials): void {
    this.#server.setSecureContext(contextOptions(next));
    if (sameAuthorities(next, before)) return;
    this.#server.closeIdleConnections();
    void this.#endStale();
  }

  async #endStale(): Promise<void> {
    const { clock, log, signal } = this.#options;
    await clock.sleep(GRACE_MS, signal).catch(() => {});
    const stale = [...this.#peers.keys()].filter((socket) => this.isStale(socket));
    for (const socket of stale) socket.destroy();
    if (stale.length > 0)
      log.warn({ connections: stale.length }, 'closed connections of replaced authorities');
  }

  /** Logs each reason once a minute: operators need it, and a port scanner must not fill the log. */
  #refuse(error: NodeJS.ErrnoException, socket: TLSSocket): void {
    const { clock, log, refused } = this.#options;
    refused();
    const reason = String(socket.authorizationError ?? error.code ?? 'unknown');
    const last = this.#logged.get(reason);
    if (last !== undefined && clock.now() - last < QUIET_MS) return;
    this.#logged.set(reason, clock.now());
    log.warn({ reason, from: socket.remoteAddress }, 'refused a TLS connection');
  }
}

function addressOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
