import type { OWN_ANSWERS } from '../protocol/index.ts';

// The snippet "base-records" of the library "base" writes these records. A change of the fields needs a new mark; one more at the end does not.
const MARK = '~@1 ';
/** HAProxy 3.0 can write a second format only as the structured data of a syslog line. */
const MARK_IN_SYSLOG = ` - ${MARK}`;
const FIELDS = 17;

/** HAProxy writes this for a value that it does not have. */
export const NONE = '-';

/** One ended request or connection. Times are milliseconds, and -1 for a phase that was not reached. */
export interface TrafficRecord {
  readonly isConnection: boolean;
  /** The worker and frontend that wrote the record, and how many they had written with it. */
  readonly source: string;
  readonly number: number;
  /** The id of the route's labels, or `NONE`. */
  readonly route: string;
  /** From 100 to 599; 499 if the client left before the answer; 0 for a connection, also an HTTP connection without a request. */
  readonly status: number;
  /** As the client sent it. */
  readonly method: string;
  /** Why no pod answered. */
  readonly reason: string | undefined;
  readonly connect: number;
  readonly firstByte: number;
  readonly total: number;
  readonly received: number;
  readonly sent: number;
  readonly grpcStatus: string;
  /** What `spanOf` reads, or `NONE` for a request that was not sampled. */
  readonly span: string;
  /** The verdict of the firewall, such as `passed` or `denied:941100,941110`, or `NONE`. */
  readonly waf: string;
}

/** The record in a line of HAProxy, without the text around it. Undefined for any other line. */
export function recordText(line: string): string | undefined {
  if (line.startsWith(MARK)) return line;
  const at = line.startsWith('<') ? line.indexOf(MARK_IN_SYSLOG) : -1;
  return at < 0 ? undefined : line.slice(at + 3);
}

export function readRecord(line: string): TrafficRecord | undefined {
  const field = recordText(line)?.split(' ', FIELDS + 1);
  if (field === undefined || field.length < FIELDS) return undefined;
  const isConnection = field[1]![0] === 'c';
  const end = field[7]!;
  const connect = +field[9]!;
  const firstByte = +field[10]!;
  const received = +field[12]! || 0;
  let status = isConnection ? 0 : +field[5]!;
  let reason = field[14] === NONE ? undefined : field[14];
  if (reason === undefined && (isConnection ? connect < 0 : !(firstByte >= 0) || end === 'PH'))
    reason = reasonOf(end, status, +field[8]! >= 0);
  if (!isConnection && (reason !== undefined || !(status >= 100 && status <= 599))) {
    // HAProxy counts no bytes of a request that it cannot parse.
    if (received === 0 && field[6] === NONE && !(end === 'PR' && status >= 400)) status = 0;
    else if (reason === 'client-closed') status = 499;
    else if (!(status >= 100 && status <= 599)) status = reason === undefined ? 599 : 499;
  }
  return {
    isConnection,
    source: field[2]!,
    // HAProxy raises its counter after it has built the frontend's own format, and before that of a log profile.
    number: +field[3]! + (field[1]![1] === '0' ? 1 : 0),
    route: field[4]!,
    status,
    method: field[6]!,
    reason,
    connect,
    firstByte,
    total: +field[11]!,
    received,
    sent: +field[13]! || 0,
    grpcStatus: field[15]!,
    span: field[16]!,
    waf: field[17] || NONE,
  };
}

type Reason = keyof typeof OWN_ANSWERS | 'maxBody';

const BY_STATUS: Readonly<Record<number, Reason>> = {
  0: 'denied',
  401: 'denied',
  403: 'denied',
  404: 'no-route',
  413: 'maxBody',
  429: 'denied',
  495: 'denied',
  496: 'denied',
  503: 'closed',
};

/** @param end HAProxy's termination state: who ended the request, and in which phase. */
function reasonOf(end: string, status: number, hadServer: boolean): Reason {
  const who = end[0];
  if (who === 'C') return 'client-closed';
  if (who === 'c') return 'bad-request';
  if (end === 'SC') return hadServer ? 'connect-failed' : 'no-endpoints';
  if (end === 'sC') return 'connect-failed';
  if (who === 's') return 'timeout';
  if (who === 'S' || end === 'PH') return 'bad-response';
  if (who !== 'L' && who !== 'P') return 'other';
  if (status >= 300 && status < 400) return 'redirect';
  if (status === 500 && who === 'L') return 'invalid-backend';
  return BY_STATUS[status] ?? (status >= 400 && status < 500 ? 'bad-request' : 'other');
}
