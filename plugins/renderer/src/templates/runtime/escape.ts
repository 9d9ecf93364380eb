import { SiteError } from './site-error.ts';
import { text } from './values.ts';

/**
 * A lookup table of allowed ASCII characters. Checking a short text against it takes a fifth of the time of a regular expression, and a
 * render checks every value.
 */
type CharacterSet = Uint8Array;

function characters(allowed: RegExp): CharacterSet {
  return Uint8Array.from({ length: 128 }, (_, code) => (allowed.test(String.fromCharCode(code)) ? 1 : 0));
}

/** Whether the text consists only of characters of the set; true for the empty text. */
function holdsOnly(text: string, set: CharacterSet): boolean {
  for (let i = 0; i < text.length; i++) {
    // Codes outside of the array yield undefined.
    if (set[text.charCodeAt(i)] !== 1) return false;
  }
  return true;
}

/** Escapes values as words, or parts of words, of HAProxy's configuration. test/templates compares the results with HAProxy. */

const control = /[\0-\x1f\x7f]/;
const special = /[\\ "'#]/g;
const specialInDouble = /[\\"$]/g;
const wordPattern = /^[\w.:/-]+$/;

const harmless = characters(/[\w.:/-]/);
const harmlessInQuotes = characters(/[\w.:/ -]/);

/** Characters that need no escaping anywhere. */
export function isHarmless(value: unknown): boolean {
  return typeof value === 'string' && holdsOnly(value, harmless);
}

export function isHarmlessInQuotes(value: unknown): boolean {
  return typeof value === 'string' && holdsOnly(value, harmlessInQuotes);
}

function named(char: string): string {
  const code = char.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0');
  return `U+${code}`;
}

/** Why a value cannot be written anywhere in haproxy.cfg, even with escaping; undefined if it can. */
export function refusal(value: string): string | undefined {
  const found = control.exec(value);
  if (found !== null) return `holds the control character ${named(found[0])}`;
  return value.isWellFormed() ? undefined : 'holds half a surrogate pair';
}

/** Converts an interpolated value to text. @throws SiteError if haproxy.cfg cannot hold it even with escaping */
export function clean(value: unknown, site: number): string {
  const result = text(value, site);
  const why = refusal(result);
  if (why !== undefined) throw new SiteError(site, `"{}" ${why}`);
  return result;
}

export function bare(value: string): string {
  return value.replace(special, '\\$&');
}

export function double(value: string): string {
  return value.replace(specialInDouble, '\\$&');
}

export function single(value: string): string {
  return value.replaceAll("'", "'\\''");
}

export function quoted(value: string): string {
  return `"${double(value)}"`;
}

/** Escapes `%` for arguments that HAProxy parses as a log-format. */
export function percent(value: string): string {
  return value.replaceAll('%', '%%');
}

/** Refuses a value with `%`. Used where it is unknown whether HAProxy parses the argument as a log-format. */
export function noPercent(value: string, site: number): string {
  if (!value.includes('%')) return value;
  throw new SiteError(
    site,
    '"{}" holds "%" where HAProxy may read a log-format: say `| fmt` if it does, `| expr` if it stays as it is',
  );
}

/** Escapes a value for use inside the inner quotes of a sample expression's argument. */
export function argumentBody(value: string): string {
  return value.replace(/[\\"]/g, '\\$&');
}

export function argument(value: string): string {
  return `"${argumentBody(value)}"`;
}

export function word(value: string, site: number): string {
  if (wordPattern.test(value)) return value;
  throw new SiteError(site, `"{}" is ${shown(value)}, expected a word of letters, digits and . : / _ -`);
}

export function shown(value: string): string {
  const short = value.length > 60 ? `${value.slice(0, 57)}…` : value;
  return JSON.stringify(short);
}
