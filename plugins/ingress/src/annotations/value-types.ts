import { isIP } from 'node:net';
import { parseDuration, parseSize, type Json } from '@haptic/core/contract';
import { isWellFormedRegex, parseHost } from '@haptic/routing';

export interface ValueType {
  /** Describes valid values, for error messages of the form "expected …". */
  readonly accepts: string;
  /** Returns undefined for text of another form. */
  readonly parse: (text: string) => Json | undefined;
}

const TOKEN = /^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$/;
const OBJECT = /^(?:[a-z0-9-]{1,63}\/)?[a-z0-9][a-z0-9.-]{0,252}$/;
const LINE = /^[^\p{Cc}\u2028\u2029]*$/u;

function matching(accepts: string, pattern: RegExp): ValueType {
  return { accepts, parse: (text) => (pattern.test(text) ? text : undefined) };
}

function integer(accepts: string, min: number, max: number): ValueType {
  const fits = (text: string): boolean => /^[+-]?\d+$/.test(text) && +text >= min && +text <= max;
  return { accepts, parse: (text) => (fits(text) ? Number(text) : undefined) };
}

function unlessThrown(accepts: string, parse: ValueType['parse']): ValueType {
  return {
    accepts,
    parse(text) {
      try {
        return parse(text);
      } catch {
        return undefined;
      }
    },
  };
}

/** Accepts the forms of Go's `strconv.ParseBool`, as most controllers do. */
function boolean(text: string): boolean | undefined {
  if (/^(?:1|t|T|true|True|TRUE)$/.test(text)) return true;
  return /^(?:0|f|F|false|False|FALSE)$/.test(text) ? false : undefined;
}

function network(text: string): string | undefined {
  const [, address = '', bits = '0'] = /^!?([\da-f.:]+)(?:\/(0|[1-9]\d*))?$/i.exec(text) ?? [];
  const version = isIP(address);
  return version !== 0 && Number(bits) <= (version === 4 ? 32 : 128) ? text : undefined;
}

function header(line: string): Json | undefined {
  const [, name = '', value = ''] = /^([^:\s]+)(?: *:| ) *(.*)$/.exec(line) ?? [];
  return TOKEN.test(name) && LINE.test(value) ? { name, value } : undefined;
}

function regex(text: string): string | undefined {
  return text.length <= 1000 && LINE.test(text) && isWellFormedRegex(text) ? text : undefined;
}

/** Parsers by the `type` of an annotation's declaration, except `enum`. Those for `cidr-list` and `header-map` parse one item. */
export const valueTypes: Readonly<Record<string, ValueType>> = {
  bool: { accepts: 'true or false', parse: boolean },
  'cidr-list': { accepts: 'an address or a network such as 10.0.0.0/8', parse: network },
  'config-map-ref': matching('the name of a ConfigMap', OBJECT),
  'cookie-name': matching('a cookie name of letters, digits and - . _ ~', /^[\w.~-]{1,128}$/),
  duration: unlessThrown('a duration of at most 24 days, such as 500ms, 30s or 1m30s', parseDuration),
  'header-map': { accepts: '"Name: value"', parse: header },
  'header-name': matching('a header name', TOKEN),
  host: {
    accepts: 'a host name',
    parse: (text) => (text !== '' && parseHost(text, 'one-label') ? text.toLowerCase() : undefined),
  },
  int: integer('a whole number', -Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
  path: matching('a path that begins with / and has no blanks', /^\/[!-~]*$/),
  percent: {
    accepts: 'a number from 0 to 100',
    parse: (text) => (/^(?:100|\d\d?(?:\.\d+)?)%?$/.test(text) ? Number.parseFloat(text) : undefined),
  },
  port: integer('a port from 1 to 65535', 1, 65_535),
  regex: { accepts: 'a regular expression of at most 1000 characters', parse: regex },
  'secret-ref': matching('the name of a Secret', OBJECT),
  'service-ref': matching('a Service as name or name:port', /^[a-z0-9-]{1,63}(?::[a-z0-9-]{1,63})?$/),
  size: unlessThrown('a size such as 65536, 64k or 10M', parseSize),
  string: matching('one line of text', LINE),
  switch: {
    accepts: 'true, false, on, off, enabled or disabled',
    parse: (text) => boolean(text.replace(/^(?:on|enabled)$/i, '1').replace(/^(?:off|disabled)$/i, '0')),
  },
  text: matching('text without control characters', /^[\P{Cc}\t\r\n]*$/u),
  url: matching('a URL that begins with http:// or https://', /^https?:\/\/(?![/?#])[!-~]+$/),
};
