import type { CrtListLine } from '@haptic/core/contract';
import { command, CommandRefused, query, type Command } from '../haproxy/command.ts';

const COMMITTED = /^Success!$/;

/** The errors of `set` and `commit` for a file that the worker has not loaded. */
const NOT_LOADED =
  /^Can't replace an? .* (?:which|that) is not referenced by the configuration!|^No ongoing transaction! !/;

/** The same commands, which also succeed when the worker has not loaded the file. */
export function ifLoaded(commands: readonly Command[]): Command[] {
  return commands.map((command) => ({ ...command, nothingThere: NOT_LOADED }));
}

export function newCertificate(path: string): Command {
  return command(['new', 'ssl', 'cert', path], /^New empty certificate store '.*'!$/);
}

export function setCertificate(path: string, pem: string): Command[] {
  const set = command(['set', 'ssl', 'cert', path], /^Transaction (?:created|updated) for certificate .*!$/);
  return [{ ...set, payload: withLineEnd(pem) }, command(['commit', 'ssl', 'cert', path], COMMITTED)];
}

export function deleteCertificate(path: string): Command {
  return command(['del', 'ssl', 'cert', path], /^Certificate '.*' deleted!$/);
}

export function addTokenKey(path: string, pem: string): Command[] {
  return [newCertificate(path), ...setCertificate(path, pem), command(['add', 'ssl', 'jwt', path])];
}

export function deleteTokenKey(path: string): Command[] {
  return [command(['del', 'ssl', 'jwt', path]), deleteCertificate(path)];
}

export function newCaFile(path: string): Command {
  return command(['new', 'ssl', 'ca-file', path], /^New CA file created '.*'!$/);
}

export function setCaFile(path: string, pem: string): Command[] {
  const set = command(['set', 'ssl', 'ca-file', path], /^transaction (?:created|updated) for CA .*!$/i);
  return [{ ...set, payload: withLineEnd(pem) }, command(['commit', 'ssl', 'ca-file', path], COMMITTED)];
}

export function deleteCaFile(path: string): Command {
  return command(['del', 'ssl', 'ca-file', path], /^CA file '.*' deleted!$/);
}

/** Sends all TLS ticket keys of a file. Each replaces the worker's oldest key, so the worker ends up with exactly these keys. */
export function setTicketKeys(path: string, keys: string): Command[] {
  const words = ['set', 'ssl', 'tls-key', path];
  return keys
    .trim()
    .split('\n')
    .map((key) => ({ ...command([...words, key], /^TLS ticket key updated!$/), shown: words.join(' ') }));
}

export function addCrtLine(list: string, { certificate, options, sni }: CrtListLine): Command {
  const group = options === '' ? [] : [`[${options}]`];
  const line = [certificate, ...group, ...sni].join(' ');
  return { ...command(['add', 'ssl', 'crt-list', list], COMMITTED), payload: `${line}\n` };
}

export function showCrtList(list: string): Command {
  return query(['show', 'ssl', 'crt-list', '-n', list], /^# /);
}

export function deleteCrtLine(list: string, line: CrtListLine, shown: string): Command {
  const entry = `${line.certificate}:${lineNumber(line, shown)}`;
  return command(['del', 'ssl', 'crt-list', list, entry], /^Entry '.*' deleted in crtlist '.*'!$/);
}

/**
 * Finds an entry's line number in HAProxy's listing of a crt-list, e.g. 3 in `certs/a.pem:3 [alpn h2] a.test`. Matches by certificate and
 * SNI filters. The options in brackets only break ties, since HAProxy may spell them differently from the file.
 */
function lineNumber({ certificate, options, sni }: CrtListLine, shown: string): string {
  const found = shown.split('\n').flatMap((row) => {
    // Some releases of HAProxy write a NUL behind the options.
    const match = /^(.*):(\d+)(?: \[(.*?)\])?(?: (.*))?$/.exec(row.replaceAll('\0', ''));
    if (match === null || match[1] !== certificate || sorted(match[4] ?? '') !== sorted(sni.join(' ')))
      return [];
    return [{ number: match[2]!, options: match[3] ?? '' }];
  });
  const same = found.filter((entry) => entry.options === options);
  const [entry] = same.length > 0 ? same : found;
  if (entry !== undefined && (same.length === 1 || found.length === 1)) return entry.number;
  throw new CommandRefused(
    `expected one line of the crt-list for ${certificate} ${sni.join(' ')}, found ${found.length}`,
  );
}

function sorted(filters: string): string {
  return filters.split(' ').toSorted().join(' ');
}

function withLineEnd(pem: string): string {
  return pem.endsWith('\n') ? pem : `${pem}\n`;
}
