import { redactText, type WorkerReading } from '@haptic/core/contract';
import type { Live } from '../subject.ts';
import { counted } from '../wording.ts';
import type { Ending, Trace } from './trace.ts';

export interface PodCheck {
  readonly pod: string;
  /** `down`: the pod's maps match the render, but a backend has no healthy server. `unknown`: the pod did not respond. */
  readonly result: 'agrees' | 'differs' | 'down' | 'unknown';
  readonly text: string;
}

/**
 * Repeats the trace's map lookups in the running HAProxy of each pod, and reads the certificate and the server states there. No request
 * reaches an application.
 */
export async function checkPods(
  live: Live,
  trace: Trace,
  endings: readonly Ending[],
  signal: AbortSignal,
): Promise<readonly PodCheck[]> {
  const backends = [
    ...new Set(endings.flatMap(({ backend, status }) => (status === undefined && backend ? backend : []))),
  ];
  const lookups = trace.lookups.map(({ map, key }) => ({ map, key }));
  const readings = await live.read(
    { lookups, backends, certificates: trace.certificate ? [trace.certificate.file] : [] },
    signal,
  );
  return readings.map((reading) => ({
    pod: reading.pod,
    ...('problem' in reading
      ? { result: 'unknown', text: redactText(reading.problem) }
      : compare(trace, backends, reading)),
  }));
}

function compare(
  { lookups, certificate }: Trace,
  backends: readonly string[],
  { values, serials, servers }: WorkerReading,
): Omit<PodCheck, 'pod'> {
  for (const [index, { map, key, value }] of lookups.entries()) {
    if (values[index] !== value)
      return {
        result: 'differs',
        text: `${map} has ${values[index] === null ? 'no' : 'another'} entry for ${key}`,
      };
  }
  // Compare only certificates from Secrets: the self-signed fallback differs between controllers.
  if (certificate?.secret && serials[0]?.replace(/^0+/, '') !== certificate.serial.replace(/^0+/, '')) {
    return {
      result: 'differs',
      text: serials[0] ? `it has the certificate ${serials[0]}` : 'it lacks the certificate',
    };
  }
  const up = servers.filter(({ status }) => /^(?:UP|no check)/.test(status));
  const dead = backends.find((name) => !up.some(({ backend }) => backend === name));
  if (dead !== undefined) return { result: 'down', text: `no server of ${dead} is up, so it answers 503` };
  const errors = servers.reduce((sum, server) => sum + server.errors, 0);
  const facts = [
    'same table entries',
    backends.length > 0 && `${up.length} of ${counted(servers.length, 'server')} up`,
    errors > 0 && `${counted(errors, 'failed connection')} or 5xx since its last reload`,
  ];
  return { result: 'agrees', text: facts.filter(Boolean).join(', ') };
}
