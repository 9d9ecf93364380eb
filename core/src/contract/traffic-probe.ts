import type { RouteRequest } from './config.ts';
import type { StandIn } from './render-input.ts';
import type { Rendered } from './render-plan.ts';

/** HAProxy's response to a request of a validation test. */
export interface ProbeAnswer {
  /** Undefined if HAProxy closed the connection or did not answer in time. */
  readonly status?: number;
  readonly location?: string;
  /** By their names in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The path and query that the stand-in server got. Undefined if the answer is not the server's. */
  readonly forwarded?: string;
  /** Backends that handled the request. None if the frontend answered; several if one forwards to another frontend. */
  readonly backends: readonly string[];
}

/** A HAProxy instance for one validation test, with its own ports and sockets. */
export interface ProbeSite extends AsyncDisposable {
  /** Addresses for `bind` lines, on loopback. */
  readonly binds: readonly string[];
  /** The `stats socket` of the worker. */
  readonly workerSocket: string;
  /** A server that answers 200 to every request. */
  readonly standIn: StandIn;
  /**
   * @param only Disables all servers at other addresses, also on loopback, and those with a host name.
   * @throws Refused if HAProxy does not start on these files or listens on other addresses; Cancelled
   */
  start(rendered: Rendered, signal: AbortSignal, only?: StandIn): Promise<void>;
  /**
   * Sends one request at a time. With `skipsBackends` it does not wait for others, may reuse a connection, and the answer names no backends.
   * @throws Refused for a request that cannot be sent; Cancelled
   */
  ask(
    bind: number,
    request: RouteRequest,
    signal: AbortSignal,
    options?: { readonly skipsBackends?: boolean },
  ): Promise<ProbeAnswer>;
  /** Names of all backends. */
  backends(): Promise<readonly string[]>;
}

/** Starts HAProxy on rendered files and sends requests, for validation tests. Part of the `haproxy` validator. */
export interface TrafficProbe {
  /** @param binds Number of addresses to listen on. @throws Cancelled */
  open(binds: number, signal: AbortSignal): Promise<ProbeSite>;
}
