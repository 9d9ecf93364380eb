import { hostKey } from '@haptic/routing';
import { Fault } from '../api/common.ts';
import type { GatewayListener } from './listener.ts';

/**
 * Marks listeners that cannot share their port as conflicted. Between objects the earlier one wins; within one object
 * all conflicting listeners lose, as Gateway API requires.
 */
export function withConflicts(
  own: readonly GatewayListener[],
  earlier: readonly GatewayListener[],
): readonly GatewayListener[] {
  const remaining = own.map((listener) => judged(listener, earlier));
  return remaining.map((listener) => judged(listener, remaining));
}

export function isConflict(fault: Fault | undefined): fault is Fault {
  return fault?.reason === 'ProtocolConflict' || fault?.reason === 'HostnameConflict';
}

/**
 * Whether a listener reserves its hostnames: all do, except conflicted ones and those with an unknown protocol. If an invalid listener
 * released its hosts, a laxer listener could serve them, such as a wildcard that asks for no client certificates.
 */
export function ownsHosts({ transport, refusal }: GatewayListener): boolean {
  return transport !== undefined && !isConflict(refusal);
}

function judged(listener: GatewayListener, others: readonly GatewayListener[]): GatewayListener {
  if (!ownsHosts(listener)) return listener;
  for (const other of others) {
    const refusal = other !== listener && ownsHosts(other) ? conflictOf(listener, other) : undefined;
    if (refusal) return { ...listener, refusal };
  }
  return listener;
}

function conflictOf(a: GatewayListener, b: GatewayListener): Fault | undefined {
  if (a.port !== b.port || (a.transport === 'udp') !== (b.transport === 'udp')) return undefined;
  if (a.transport !== b.transport)
    return new Fault(
      'ProtocolConflict',
      `another listener has port ${a.port} with the protocol ${b.protocol}`,
    );
  if (hostKey(a.hostname) !== hostKey(b.hostname)) return undefined;
  return new Fault('HostnameConflict', `another listener has port ${a.port} with the same hostname`);
}
