import type { MapContent } from '@haptic/core/contract';
import { isIp } from '../names/ip.ts';

/** HAProxy splits lines that are longer than its buffer and reads the rest as another entry. */
const LONGEST_LINE = 16_000;

/** Fast path for nearly all map keys and values: visible ASCII that does not begin with `#`. */
const ordinary = /^(?!#)[!-~]+$/;
const badInKey = /[\0-\x20\x7f]/;
const badInValue = /[\0-\x1f\x7f]/;
const integer = /^-?\d{1,15}$/;

function keyRefusal(key: string): string | undefined {
  if (key === '') return 'the key is empty';
  if (key.startsWith('#')) return 'the key begins with "#", which makes its line a comment';
  if (badInKey.test(key)) return 'the key holds a blank or a control character';
  return key.isWellFormed() ? undefined : 'the key holds half a surrogate pair';
}

function valueRefusal(value: string): string | undefined {
  if (value === '') return 'the value is empty';
  if (badInValue.test(value)) return 'the value holds a control character';
  if (value.startsWith(' ') || value.endsWith(' '))
    return 'the value begins or ends with a blank, which HAProxy cuts';
  return value.isWellFormed() ? undefined : 'the value holds half a surrogate pair';
}

function typeRefusal(type: MapContent['value'], value: string): string | undefined {
  if (type === 'int' && !integer.test(value)) return 'the value is no integer, as the map says';
  if (type === 'ip' && !isIp(value)) return 'the value is no IP address, as the map says';
  return undefined;
}

function byteLength(text: string): number {
  let bytes = 0;
  for (const char of text) {
    const code = char.codePointAt(0)!;
    bytes += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
  }
  return bytes;
}

/** Why HAProxy would not read the entry from a map file as written; undefined if it would. */
export function mapEntryRefusal(
  map: Pick<MapContent, 'value'>,
  key: string,
  value: string,
): string | undefined {
  const isOrdinary = ordinary.test(key) && ordinary.test(value);
  const why =
    (isOrdinary ? undefined : (keyRefusal(key) ?? valueRefusal(value))) ?? typeRefusal(map.value, value);
  if (why !== undefined) return why;
  const length = key.length + value.length + 1;
  // Fast path: a UTF-16 code unit takes at most three bytes in UTF-8.
  if (length * 3 <= LONGEST_LINE || byteLength(key) + byteLength(value) + 1 <= LONGEST_LINE) return undefined;
  return `the entry is longer than ${LONGEST_LINE} bytes, more than HAProxy reads as one line`;
}
