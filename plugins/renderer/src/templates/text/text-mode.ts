/** The escaping state at a point in the output, such as "inside quotes". Opaque outside its `TextMode`. */
export type TextState = object;

/** Whether the already escaped output of a macro or `set` block is whole lines or a part of a line. */
export type TextShape = 'lines' | 'inline';

/** The filters at the end of a `{{ }}` that choose how its value is escaped. */
export type EscapeFilter = 'arg' | 'word' | 'fmt' | 'expr' | 'q' | 'raw';

export interface PrintedValue {
  /** The generated JavaScript that computes the value. */
  readonly code: string;
  /** Whether the value is a path from `path(…)` or a similar function. */
  readonly isPath: boolean;
  /** Whether the value is already YAML, from `json` or `yaml`. */
  readonly isYaml: boolean;
  readonly filters: ReadonlySet<EscapeFilter>;
  /** Whether nothing else is on its line. */
  readonly alone: boolean;
  /** Whether a newline is written after the value. */
  readonly lineEnd: boolean;
  readonly site: number;
}

export interface TextReport {
  /** Reports an error. `at` is an offset in the literal text being compiled, or 0 for an interpolated value. */
  problem(message: string, at?: number): void;
}

export interface Printed {
  /** Generated JavaScript that appends to the output variable `o`. It may use `x` as scratch, and `w` to track the word's length. */
  readonly code: string;
  readonly state: TextState;
}

/** The escaping rules for one output format, such as haproxy.cfg or YAML. */
export interface TextMode {
  readonly name: 'haproxy' | 'plain' | 'pem' | 'yaml';
  start(shape: TextShape): TextState;
  /** Compiles literal template text and advances the escaping state over it. */
  read(state: TextState, text: string, report: TextReport): Printed;
  print(state: TextState, value: PrintedValue, report: TextReport): Printed;
  /** Called where macro output is inserted within a line. The returned code runs afterwards, with that output in `x`. */
  insert(state: TextState, report: TextReport): Printed;
  /** Merges two states; undefined if a value would need different escaping in each. */
  merge(a: TextState, b: TextState): TextState | undefined;
  isSame(a: TextState, b: TextState): boolean;
  /** Called at the end of the output, to check the final escaping state. */
  end(state: TextState, shape: TextShape, report: TextReport): string;
}

/** Generates code that appends literal text to the output. The text is embedded as a JSON string, never as code. */
export function append(text: string): string {
  return text === '' ? '' : `o += ${JSON.stringify(text)};`;
}
