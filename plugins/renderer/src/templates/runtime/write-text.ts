import { pemRefusal } from './pem.ts';
import { SiteError } from './site-error.ts';
import { clean } from './escape.ts';
import { kindOf, text } from './values.ts';
import { LINE_START, readText, SOMEWHERE } from '../text/word-state.ts';

/**
 * Functions that compiled templates call to write values into plain, PEM and YAML files, and to check words and raw text of haproxy.cfg.
 */

/** Writes a value without escaping. */
export function plain(value: unknown, site: number): string {
  const result = text(value, site);
  if (result.includes('\0')) throw new SiteError(site, '"{}" holds the control character U+0000');
  if (!result.isWellFormed()) throw new SiteError(site, '"{}" holds half a surrogate pair');
  return result;
}

/** Writes a value into a PEM file without escaping. */
export function pem(value: unknown, site: number): string {
  const result = text(value, site).replaceAll('\r\n', '\n');
  if (/[^\n -~]/.test(result)) throw new SiteError(site, `"{}" ${pemRefusal(result)!}`);
  return result;
}

/** Writes a YAML scalar: texts in double quotes, numbers and booleans as they are. */
export function yamlScalar(value: unknown, site: number): string {
  if (typeof value === 'object' && value !== null) {
    throw new SiteError(site, `"{}" is ${kindOf(value)}: say \`| yaml\` or \`| json\``);
  }
  const result = plain(value, site);
  return typeof value === 'string' ? escapeJson(result) : result;
}

/** Part of a scalar in double quotes. */
export function yamlDouble(value: unknown, site: number): string {
  return escapeJson(plain(value, site)).slice(1, -1);
}

/** Part of a scalar in single quotes, which has no escapes but for the quote itself. */
export function yamlSingle(value: unknown, site: number): string {
  return clean(value, site).replaceAll("'", "''");
}

/** YAML supports the escapes of JSON. Characters that YAML does not allow unescaped are escaped too. */
function escapeJson(value: string): string {
  return JSON.stringify(value).replaceAll(
    /[\x7f-\x9f\u2028\u2029\ufeff]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/**
 * Adds `value` to `length`, the number of interpolated characters in the current word of haproxy.cfg (-1 before its first value). A final
 * count of 0 reveals a word of only empty values: HAProxy would skip it, and all later arguments would shift.
 */

export function grow(length: number, value: string): number {
  return length < 0 ? value.length : length + value.length;
}

/** Updates the length of the current word after macro output was inserted, which may contain several words. */
export function lastWord(length: number, text: string): number {
  const end = Math.max(text.lastIndexOf(' '), text.lastIndexOf('\t'), text.lastIndexOf('\n'));
  if (end === -1) return grow(length, text);
  return end === text.length - 1 ? -1 : text.length - end - 1;
}

/** Called at the end of a word that consists of values. @throws SiteError if it is empty */
export function endWord(length: number, site: number): number {
  if (length !== 0) return -1;
  throw new SiteError(site, '"{}" is empty, and with it the whole word: HAProxy would not see it');
}

/** Writes trusted text without escaping. Quotes in it must be balanced. @throws SiteError */
export function raw(value: unknown, alone: boolean, site: number): string {
  const result = text(value, site);
  if (!alone && result.includes('\n')) {
    throw new SiteError(site, '"{}" has line breaks and may only stand alone on its line');
  }
  const mistake = (why: { readonly message: string }): never => {
    throw new SiteError(site, `in "{}": ${why.message}`);
  };
  const end = readText(alone ? LINE_START : SOMEWHERE, result, { mistake, wordEnds: () => undefined });
  const isOpen = end.quote === 'double' || end.quote === 'single' || end.pending !== '';
  if (isOpen || (end.quote === 'comment' && !alone)) {
    throw new SiteError(site, '"{}" ends inside quotes, a comment or an escape');
  }
  // Drop a trailing newline if the `{{ }}` is alone on its line, since the generated code adds one.
  return alone && result.endsWith('\n') ? result.slice(0, -1) : result;
}
