import type { AnnotationContent, Json } from '@haptic/core/contract';
import { quoted } from '@haptic/routing';
import { BadValue } from './outcome.ts';
import { valueTypes, type ValueType } from './value-types.ts';

type Form = Pick<AnnotationContent, 'type' | 'enum' | 'min' | 'max' | 'list' | 'pattern' | 'accepts'>;

/** A parsed and validated annotation value. */
export interface Value {
  /** Durations in milliseconds, sizes in bytes. */
  readonly parsed: Json;
  /**
   * The normalised text: `T` becomes `true`, enum values get their declared case, and list items are separated by
   * commas.
   */
  readonly text: string;
}

/** Looks up the effective value of another annotation with the same prefix. */
export type Sibling = (name: string) => string | undefined;

const LONGEST_VALUE = 65_536;
/** Maximum length of an item: half of HAProxy's buffer size. */
const LONGEST_ITEM = 8192;
const SEPARATORS = { commas: /[,\n]/, blanks: /\s/, lines: /\n/ } as const;
const LIST_TYPES: Readonly<Record<string, Form['list']>> = { 'cidr-list': 'commas', 'header-map': 'lines' };

function typeOf({ type, enum: words }: Form): ValueType {
  if (words === undefined) return valueTypes[type]!;
  return {
    accepts: words.length === 1 ? words.join('') : `one of ${words.join(', ')}`,
    parse: (text) => words.find((word) => word.toLowerCase() === text.toLowerCase()),
  };
}

/** Describes the valid values, for error messages. */
export function acceptedForms(form: Form): string {
  const { accepts, pattern, min, max, list = LIST_TYPES[form.type] } = form;
  const item = accepts ?? (pattern === undefined ? typeOf(form).accepts : `text that matches ${pattern}`);
  const unit = { duration: 'ms', size: ' bytes' }[form.type] ?? '';
  return [
    item,
    min === undefined ? '' : `, at least ${min}${unit}`,
    max === undefined ? '' : `, at most ${max}${unit}`,
    list === undefined ? '' : list === 'lines' ? ', one on each line' : `; several with ${list} between them`,
  ].join('');
}

/**
 * Returns the parser for values of an annotation, which throws BadValue.
 * @throws SyntaxError for an invalid `pattern`
 */
export function valueParser(form: Form): (text: string) => Value {
  const { min = -Infinity, max = Infinity, list = LIST_TYPES[form.type] } = form;
  const { parse } = typeOf(form);
  const pattern = form.pattern === undefined ? undefined : new RegExp(`^(?:${form.pattern})$`);
  const refuse = (text: string): never => {
    throw new BadValue(`expected ${acceptedForms(form)}, got ${quoted(text)}`);
  };
  const one = (text: string): Value => {
    if (text.length > LONGEST_ITEM && form.type !== 'text')
      throw new BadValue(`expected at most ${LONGEST_ITEM} characters`);
    const parsed = text.isWellFormed() && pattern?.test(text) !== false ? parse(text) : undefined;
    if (parsed === undefined || (typeof parsed === 'number' && (parsed < min || parsed > max)))
      return refuse(text);
    const keepsText = typeof parsed === 'object' || form.type === 'duration' || form.type === 'size';
    return { parsed, text: keepsText ? text : String(parsed) };
  };
  return (text) => {
    if (text.length > LONGEST_VALUE) throw new BadValue(`expected at most ${LONGEST_VALUE} characters`);
    if (list === undefined) return one(text);
    const items = text
      .split(SEPARATORS[list])
      .map((item) => item.trim())
      .filter((item) => item !== '')
      .map(one);
    if (items.length === 0) return refuse(text);
    return {
      parsed: items.map(({ parsed }) => parsed),
      text: items.map((item) => item.text).join(list === 'lines' ? '\n' : ', '),
    };
  };
}

/** The items of a list of texts. */
export function itemsOf({ parsed }: Value): readonly string[] {
  return (Array.isArray(parsed) ? parsed : [parsed]) as string[];
}

/** The lines of a `header-map`. */
export function headersOf({ parsed }: Value): readonly { readonly name: string; readonly value: string }[] {
  return parsed as { name: string; value: string }[];
}

const plainParsers = new Map(Object.keys(valueTypes).map((type) => [type, valueParser({ type })]));

/** Parses a text as one of the value types of annotations, such as `duration`. @throws BadValue */
export function parseAs(type: string, text: string): Value {
  return plainParsers.get(type)!(text);
}

/** A regular expression that matches this text. */
export function escapeRegex(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
}
