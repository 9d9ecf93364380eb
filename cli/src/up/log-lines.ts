import type { LogDestination } from '@haptic/core/host';
import type { Terminal, Tone } from '../terminal.ts';

interface LogLine {
  readonly level: string;
  readonly msg: string;
  readonly problem?: unknown;
  readonly path?: string;
  readonly why?: unknown;
  readonly reason?: unknown;
  readonly err?: { readonly message?: unknown };
  readonly [field: string]: unknown;
}

const tones: Readonly<Record<string, Tone>> = { error: 'bad', warn: 'warn' };

/** Prints the log of a command for people: message and problem, without stacks and fields. */
export function logLines(
  terminal: Terminal,
  isHidden: (line: LogLine) => boolean = () => false,
): LogDestination {
  return {
    write(text) {
      const line = JSON.parse(text) as LogLine;
      if (!isHidden(line)) terminal.err(logLine(line, terminal));
    },
  };
}

/** Whether a log line is about a quarantined object or a rolled back change, which `haptic up` already prints in its own output. */
export function isReported({ component, object, takenBack }: LogLine): boolean {
  return (component === 'quarantine' && object !== undefined) || takenBack === true;
}

function logLine(line: LogLine, { style }: Terminal): string {
  const why = typeof line.why === 'string' ? [line.path, line.why].filter(Boolean).join(': ') : undefined;
  const detail = line.problem ?? why ?? line.reason ?? line.err?.message;
  const text = typeof detail === 'string' ? `${line.msg}\n${indent(detail)}` : `${line.msg}${fields(line)}`;
  return `${style(tones[line.level] ?? 'quiet', line.level.padEnd(7))} ${text}`;
}

/** Formats a log line's extra fields, which are printed only if it has no problem text. */
function fields({ level: _level, time: _time, msg: _msg, plugin: _plugin, ...rest }: LogLine): string {
  const parts = Object.entries(rest).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}

function indent(text: string): string {
  return text.replaceAll(/^/gm, '        ');
}
