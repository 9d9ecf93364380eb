import type { Log } from '../contract/observability.ts';

export type Level = 'debug' | 'info' | 'warn' | 'error';

export interface LogRecord {
  readonly level: Level;
  readonly message: string;
  /** Fields of the line, including those inherited from parent logs. */
  readonly fields: Readonly<Record<string, unknown>>;
}

export interface MemoryLog extends Log {
  /** Lines of this log and its child logs, in order. */
  readonly records: readonly LogRecord[];
  child(bindings: object): MemoryLog;
}

/** A log that keeps its records in memory. */
export function memoryLog(): MemoryLog {
  return logInto([], {});
}

function logInto(records: LogRecord[], bindings: object): MemoryLog {
  const at =
    (level: Level) =>
    (fields: object, message: string): void => {
      records.push({ level, message, fields: { ...bindings, ...fields } });
    };
  return {
    records,
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (more) => logInto(records, { ...bindings, ...more }),
  };
}
