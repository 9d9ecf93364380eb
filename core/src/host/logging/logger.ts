import { styleText } from 'node:util';
import { pino, stdTimeFunctions, type Logger as Pino } from 'pino';
import type { Log } from '../../contract/observability.ts';
import { redact } from './redact.ts';
import { redactText } from '../../contract/redact-text.ts';

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

/** The log of the process. A change of the level applies to all child logs. */
export interface Logger extends Log {
  setLevel(level: LogLevel): void;
  /** Returns when all lines are written. */
  flush(): void;
}

/** Receives complete lines with their line break. */
export interface LogDestination {
  write(line: string): void;
  flushSync?(): void;
}

export interface LoggerOptions {
  readonly level?: LogLevel;
  /** Standard output by default. */
  readonly destination?: LogDestination;
  /** Readable lines instead of JSON. By default only on a terminal. */
  readonly pretty?: boolean;
}

/**
 * Writes each event as one line of JSON without secrets. Writing is synchronous, since an asynchronous transport would lose the
 * last lines before a crash, and log lines are few.
 */
export function createLogger({ level = 'info', destination, pretty }: LoggerOptions = {}): Logger {
  const output = destination ?? standardOutput();
  const forPeople = pretty ?? (destination === undefined && process.stdout.isTTY);
  const root = pino(
    {
      base: null,
      level: 'debug',
      serializers: { err: (fields: unknown) => fields }, // bypass pino's serializer: `redact` has already made errors plain data
      formatters: { level: (label) => ({ level: label }) },
      timestamp: stdTimeFunctions.isoTime,
    },
    forPeople ? { write: (line: string) => output.write(prettyLine(line)) } : output,
  );
  const threshold = { level };
  return {
    ...logThrough(root, threshold),
    setLevel(next) {
      threshold.level = next;
    },
    flush() {
      output.flushSync?.();
    },
  };
}

/** Ignores write errors: a closed pipe, such as `head`, must not stop the controller. */
function standardOutput(): LogDestination {
  const stream = pino.destination({ dest: 1, sync: true });
  stream.on('error', () => {});
  return stream;
}

function logThrough(target: Pino, threshold: { readonly level: LogLevel }): Log {
  const at =
    (level: LogLevel) =>
    (fields: object, message: string): void => {
      if (LOG_LEVELS.indexOf(level) < LOG_LEVELS.indexOf(threshold.level)) return;
      target[level](plainFields(fields), redactText(message));
    };
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (bindings) => logThrough(target.child(plainFields(bindings)), threshold),
  };
}

function plainFields(fields: object): object {
  const plain = redact(fields);
  return typeof plain === 'object' && plain !== null && !Array.isArray(plain) ? plain : { fields: plain };
}

const colours = { debug: 'gray', info: 'green', warn: 'yellow', error: 'red' } as const;

/** Formats a JSON log line for terminals: time, level, message and fields, then the stack of an error. */
function prettyLine(line: string): string {
  const { time, level, msg, err, ...fields } = JSON.parse(line) as Record<string, unknown>;
  const label = String(level);
  const colour = label in colours ? colours[label as keyof typeof colours] : 'white';
  const parts = [
    styleText('gray', String(time).slice(11, 23)),
    styleText(colour, label.toUpperCase().padEnd(5)),
    String(msg),
    ...Object.entries(fields).map(([name, value]) => styleText('gray', `${name}=`) + shown(value)),
  ];
  return `${[parts.join(' '), ...errorLines(err)].join('\n')}\n`;
}

function shown(value: unknown): string {
  return typeof value === 'string' && /^[^\s"=]+$/.test(value) ? value : JSON.stringify(value);
}

function errorLines(err: unknown): string[] {
  if (typeof err !== 'object' || err === null) return [];
  const { stack, message, cause } = err as Record<string, unknown>;
  const own = typeof stack === 'string' ? stack : String(message);
  const because = errorLines(cause);
  const lines = own.split('\n').map((line) => `  ${line}`);
  return because.length === 0 ? lines : [...lines, '  caused by', ...because];
}
