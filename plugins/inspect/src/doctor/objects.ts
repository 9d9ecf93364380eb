import { redactText, type ObjectRef, type PlannedEvent, type QuarantinedObject } from '@haptic/core/contract';
import type { Served } from '../served.ts';
import { shellWord } from '../wording.ts';
import type { Diagnosis } from './diagnosis.ts';

type Advice = readonly [Diagnosis['severity'], (object: ObjectRef) => string];

const kubectl = ({ namespace }: ObjectRef): string => `kubectl${namespace && ` -n ${shellWord(namespace)}`}`;
const edit = (object: ObjectRef): string =>
  `${kubectl(object)} edit ${shellWord(`${object.kind.toLowerCase()}/${object.name}`)}`;
const secret = (object: ObjectRef): string =>
  `put a valid certificate for the host into the Secret: ${kubectl(object)} create secret tls NAME --cert FILE --key FILE`;

/** Severity and suggested fix for each Event reason. */
const ADVICE = new Map<string, Advice>([
  [
    'ServiceMissing',
    ['error', (object) => `create the Service, or name one that exists: ${kubectl(object)} get services`],
  ],
  ['PortMissing', ['error', (object) => `name a port that the Service has: ${kubectl(object)} get services`]],
  [
    'NoEndpoints',
    [
      'error',
      (object) =>
        `give the Service a ready endpoint; in a cluster, its selector must match ready pods: ${kubectl(object)} describe service ${shellWord(object.name)}`,
    ],
  ],
  ['BackendUnsupported', ['error', (object) => `name a Service with endpoints: ${edit(object)}`]],
  ['IngressInvalid', ['error', (object) => `correct the field: ${edit(object)}`]],
  ['RouteInvalid', ['error', (object) => `correct the rule: ${edit(object)}`]],
  ['ClassMissing', ['error', (object) => `add the IngressClass, or name one that exists: ${edit(object)}`]],
  [
    'SecretMissing',
    ['error', (object) => `create the Secret, or name one that exists: ${kubectl(object)} get secrets`],
  ],
  ['CertificateInvalid', ['error', secret]],
  ['CertificateMismatch', ['error', secret]],
  ['CertificateExpired', ['error', secret]],
  ['DefaultCertificateInvalid', ['warning', secret]],
  ['BudgetExceeded', ['error', () => 'remove objects of the namespace, or raise controller.budgets']],
  [
    'RouteShadowed',
    ['warning', (object) => `remove one of the two rules, or change its path: ${edit(object)}`],
  ],
  ['RouteContested', ['note', () => 'ask the owner of the other rule to remove it']],
  ['HostOwned', ['warning', () => 'use another host, or set tenancy.hosts to shared']],
  ['ClassForeign', ['note', () => 'nothing, if the other controller is meant to serve it']],
]);

export function ofEvent(served: Served, { object, reason, message }: PlannedEvent): Diagnosis {
  const [severity, next] = ADVICE.get(reason) ?? [
    /\b50[03]\b/.test(message) ? 'error' : 'warning',
    () => `change what the message names: ${edit(object)}`,
  ];
  return {
    severity,
    reason,
    subject: served.describe(object),
    message: redactText(message),
    next: nextStep(served, next(object)),
  };
}

const INSTEAD = {
  accepted: 'its last accepted revision is served',
  unavailable: 'its routes answer 503',
  nothing: 'nothing of it is served',
} as const;

export function ofQuarantined(served: Served, { object, reason, instead }: QuarantinedObject): Diagnosis {
  return {
    severity: 'error',
    reason: 'Quarantined',
    subject: served.describe(object),
    message: `it was refused, so ${INSTEAD[instead]}: ${redactText(reason)}`,
    next: nextStep(served, `correct it; it is tried again at once: ${edit(object)}`),
  };
}

/** Adapts the suggested fix for objects read from files, where kubectl commands do not apply. */
function nextStep({ isOfFolders }: Served, advice: string): string {
  return isOfFolders ? advice.replace(/: kubectl .*/s, '') : advice;
}
