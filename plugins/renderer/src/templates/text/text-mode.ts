/** The state of a text. Only its mode knows the content. */
export type TextState = object;

/** The shape of text made by templates, which is already escaped. `lines` consists of whole lines. */
export type TextShape = 'lines' | 'inline';

/** The last filters of an output, which say how a value is written. */
export type EscapeFilter = 'arg' | 'word' | 'fmt' | 'expr' | 'q' | 'raw';

export interface PrintedValue {
  /** JavaScript of the value. */
  readonly code: string;
  /** Whether the value is a path from `path(…)` or a similar function. */
  readonly isPath: boolean;
  /** Whether the value is already YAML, from `json` or `yaml`. */
  readonly isYaml: boolean;
  readonly filters: ReadonlySet<EscapeFilter>;
  /** Whether nothing else is on its line. */
  readonly alone: boolean;
  /** A line end is written behind it. */
  readonly lineEnd: boolean;
  readonly site: number;
}

export interface TextReport {
  /** `at` is an offset in the text that was read, or 0 for a value. */
  problem(message: string, at?: number): void;
}

export interface Printed {
  /** Generated statements that append to the output `o`. `x` is a scratch variable, and `w` is reserved for the text mode. */
  readonly code: string;
  readonly state: TextState;
}

/** How values are written into one kind of text. */
export interface TextMode {
  readonly name: 'haproxy' | 'plain' | 'pem' | 'yaml';
  start(shape: TextShape): TextState;
  /** Reads the template's own text, and writes it. */
  read(state: TextState, text: string, report: TextReport): Printed;
  print(state: TextState, value: PrintedValue, report: TextReport): Printed;
  /** Called for made text within a line. The returned code runs after the text was written; `x` holds the text. */
  insert(state: TextState, report: TextReport): Printed;
  /** Merges two states; undefined if a value would need different escaping in each. */
  merge(a: TextState, b: TextState): TextState | undefined;
  isSame(a: TextState, b: TextState): boolean;
  /** The text ends here. */
  end(state: TextState, shape: TextShape, report: TextReport): string;
}

/** The code that writes text, which is always a JSON string. */
export function append(text: string): string {
  return text === '' ? '' : `o += ${JSON.stringify(text)};`;
}
