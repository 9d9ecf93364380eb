import { Composer, LineCounter, Parser, type Document } from 'yaml';
import type { Position } from '../config.ts';
import { Refused, type Problem } from '../errors.ts';
import { excerpt } from './excerpt.ts';
import { kubernetesSchema } from './kubernetes-schema.ts';
import { locate, type Path, type Place } from './locate.ts';
import { parseLoosely } from './loose-parser.ts';
import { documentFaults } from './faults.ts';

/** One document of a file of YAML or JSON, as plain data. */
export interface YamlDocument {
  readonly value: unknown;
  /** The position of the key or the value of a path; of the nearest existing parent if the path does not exist. */
  locate(path: Path, of?: 'key' | 'value'): Position;
  /** The line of a position with a caret below it. */
  excerpt(position: Position): string;
}

/** A part of a file between two lines `---`. */
interface Part {
  readonly file: string;
  /** Number of lines of the file above it. */
  readonly above: number;
  readonly lines: readonly string[];
  readonly counter: LineCounter;
}

/** A position as error messages show it. */
export function formatPosition({ file, line, column }: Position): string {
  return `${file}:${line}:${column}`;
}

/** Adds the position's note on how YAML reads the value, if there is one. */
export function withNote(message: string, { note }: Pick<Position, 'note'>): string {
  return note === undefined ? message : `${message} (${note})`;
}

function positionOf({ file, above }: Part, { line, column, note }: Place): Position {
  return { file, line: above + line, column, ...(note !== undefined && { note }) };
}

function excerptOf({ lines, above }: Part, { line, column }: Position): string {
  return excerpt(lines[line - above - 1] ?? '', { line, column });
}

function problemAt(part: Part, offset: number, message: string): Problem {
  const { line, col } = part.counter.linePos(offset);
  const position = positionOf(part, { line: Math.max(1, line), column: Math.max(1, col) });
  return { where: formatPosition(position), message, excerpt: excerptOf(part, position) };
}

/** @throws Refused with what is wrong. */
function readDocument(part: Part, document: Document): YamlDocument | undefined {
  const start = document.contents?.range?.[0] ?? 0;
  const faults = documentFaults(document, part.lines, part.counter);
  if (faults.length > 0) throw new Refused(faults.map(({ at, message }) => problemAt(part, at, message)));
  let value: unknown;
  try {
    value = document.toJS();
  } catch (error) {
    // The parser throws for unknown aliases and for excessive alias expansion ("billion laughs").
    throw new Refused([problemAt(part, start, (error as Error).message)]);
  }
  if (value === undefined || value === null) return undefined;
  return {
    value,
    locate: (path, of = 'value') => positionOf(part, locate(document, path, of, part.lines, part.counter)),
    excerpt: (position) => excerptOf(part, position),
  };
}

/** Cuts the text at `---` before it is parsed, so that a broken quote affects only its own document. */
function cut(text: string): readonly string[] {
  // Joined files may each begin with a byte order mark, and old programs end lines with a carriage return.
  const clean = text.replaceAll(/^\uFEFF/gm, '').replaceAll(/\r(?!\n)/g, '\n');
  const parts = clean.split(/^(?=---(?:\s|$))/m);
  // Join a directive such as `%YAML 1.1` with the document after the next `---`, to which it applies.
  return parts.flatMap((part, index) => {
    const above = parts[index - 1] ?? '';
    if (part.startsWith('%')) return [];
    return [above.startsWith('%') ? above + part : part];
  });
}

const isRefused = (read: YamlDocument | Refused): boolean => read instanceof Refused;

function* readPart(
  file: string,
  above: number,
  text: string,
  isLoose: boolean,
): Generator<YamlDocument | Refused> {
  const part: Part = { file, above, lines: text.split('\n'), counter: new LineCounter() };
  const composer = new Composer({
    prettyErrors: false,
    logLevel: 'silent',
    schema: kubernetesSchema,
    strict: !isLoose,
  });
  const tokens = isLoose ? parseLoosely(text, part.counter) : new Parser(part.counter.addNewLine).parse(text);
  for (const document of composer.compose(tokens, false, text.length)) {
    try {
      const read = readDocument(part, document);
      if (read !== undefined) yield read;
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      yield error;
    }
  }
}

/** Reads a file document by document. Callers can pause between documents, and use the valid ones of a broken file. */
export function* readDocuments(file: string, text: string): Generator<YamlDocument | Refused> {
  let above = 0;
  for (const cutText of cut(text)) {
    const strict = [...readPart(file, above, cutText, false)];
    // The standard's stricter rules place an unclosed bracket or quote better, so their errors are reported.
    const loose = strict.some(isRefused) ? [...readPart(file, above, cutText, true)] : undefined;
    yield* loose === undefined || loose.some(isRefused) ? strict : loose;
    above += cutText.split('\n').length - 1;
  }
}

/**
 * The documents of a file as kubectl and Helm read them, without empty ones.
 * @throws Refused with the errors of all documents.
 */
export function readYaml(file: string, text: string): YamlDocument[] {
  const read = [...readDocuments(file, text)];
  const refused = read.filter((document) => document instanceof Refused);
  if (refused.length > 0) throw new Refused(refused.flatMap(({ problems }) => problems));
  return read.filter((document): document is YamlDocument => !(document instanceof Refused));
}
