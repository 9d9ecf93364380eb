import type { KubeObject, WatchView } from '@haptic/core/contract';
import type { RouteWarning } from '../service.ts';
import { readKeyPair } from './key-pair.ts';
import type { LastGood } from './last-good.ts';
import type { SecretName } from './settings.ts';

/** HAProxy holds three keys of 80 bytes: the former, the present and the next one. */
const TICKET_KEYS = /^(?:[A-Za-z0-9+/]{107}=\n){3}$/;

/** The Secret of `settings.ssl.defaultCertificate`, if it can be served. */
export function defaultSecret(
  name: SecretName | undefined,
  secrets: WatchView,
  lastGood: LastGood,
  warnings: RouteWarning[],
): KubeObject | undefined {
  if (name === undefined) return undefined;
  const secret = secrets.get(name.namespace, name.name);
  const pair = secret
    ? readKeyPair(secret)
    : { problem: 'there is no such Secret of type kubernetes.io/tls' };
  if (!('problem' in pair)) return secret;
  const former = secret && lastGood(secret);
  const instead = former ? 'stays as it was' : 'is self-signed';
  const message = `the default certificate (settings.ssl.defaultCertificate) ${instead}: ${pair.problem}`;
  warnings.push(warningAt(name, 'DefaultCertificateInvalid', message));
  return former;
}

/** The valid parts of the Secret of `settings.ssl.sharedSecret`. It is missing until a controller has made it. */
export function sharedSecret(
  name: SecretName | undefined,
  secrets: WatchView,
  warnings: RouteWarning[],
): { readonly certificate?: KubeObject; readonly ticketKeys?: string } {
  const secret = name && secrets.get(name.namespace, name.name);
  if (name === undefined || secret === undefined) return {};
  const certificate = 'problem' in readKeyPair(secret) ? {} : { certificate: secret };
  const encoded = (secret['data'] as Record<string, unknown> | undefined)?.['tickets'];
  const ticketKeys = typeof encoded === 'string' ? Buffer.from(encoded, 'base64').toString() : '';
  if (TICKET_KEYS.test(ticketKeys)) return { ...certificate, ticketKeys };
  const message = 'session tickets are off: expected three lines in "tickets", each with 80 bytes in base64';
  warnings.push(warningAt(name, 'TicketKeysInvalid', message));
  return certificate;
}

function warningAt(name: SecretName, reason: string, message: string): RouteWarning {
  return { object: { apiVersion: 'v1', kind: 'Secret', ...name }, reason, message };
}
