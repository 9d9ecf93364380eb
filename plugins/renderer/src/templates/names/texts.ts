import { stringify } from 'yaml';
import type { TemplateHelper } from '@haptic/core/contract';
import { compareVersions } from '@haptic/core/tools';
import { plainSize } from '../runtime/plain-size.ts';
import { asNumber, asText } from './arguments.ts';
import { helper } from './helper.ts';

const number = /^-?\d+(?:\.\d+)?$/;

function toNumber(value: unknown): number {
  if (typeof value === 'number') return value;
  const text = asText(value);
  if (!number.test(text)) throw new Error(`${JSON.stringify(text.slice(0, 60))} is no number`);
  return Number(text);
}

function toText(value: unknown): string {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error(`${value} cannot be printed`);
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return asText(value);
}

/** JSON of plain data, keys in the order of the object. */
function json(value: unknown): string {
  plainSize(value);
  return JSON.stringify(value);
}

/** Serialises a value as flow-style YAML on one line, so that it can be inserted at any indentation. */
function yaml(value: unknown): string {
  plainSize(value);
  return stringify(value, null, {
    collectionStyle: 'flow',
    lineWidth: 0,
    defaultStringType: 'QUOTE_DOUBLE',
    defaultKeyType: 'PLAIN',
    // Keys such as "on" need quotes, or Kubernetes reads them as true.
    version: '1.1',
    // Write repeated values out instead of using YAML anchors.
    aliasDuplicateObjects: false,
  }).trimEnd();
}

export const textHelpers: readonly TemplateHelper[] = [
  helper('lower(text) → text', 'In lower case.', (text) => asText(text).toLowerCase()),
  helper('upper(text) → text', 'In upper case.', (text) => asText(text).toUpperCase()),
  helper('trim(text) → text', 'Without white space at both ends.', (text) => asText(text).trim()),
  helper(
    'truncate(text, length) → text',
    'At most that many characters from the beginning.',
    (text, length) => asText(text).slice(0, Math.max(0, asNumber(length))),
  ),
  helper(
    'lines(text) → list',
    'The lines of a text, without line ends; a last empty one is left out.',
    (text) => {
      const lines = asText(text).split(/\r?\n/);
      if (lines.at(-1) === '') lines.pop();
      return lines;
    },
  ),
  helper(
    'number(text) → number',
    'The number that a text spells in decimal; refuses anything else.',
    toNumber,
  ),
  helper('text(value) → text', 'A number or boolean as text.', toText),
  helper('regex(text) → text', 'A regular expression that matches exactly this text.', (text) =>
    asText(text).replaceAll(/[^\w\u0080-\uffff]/g, '\\$&'),
  ),
  helper('json(value) → text', 'As JSON on one line.', json),
  helper('yaml(value) → text', 'As YAML on one line.', yaml),
];

export const versionHelpers: readonly TemplateHelper[] = [
  helper(
    'compareVersions(a, b) → number',
    '-1 when a is older than b, 0 when they are equal, 1 when it is newer; by their numbers.',
    (a, b) => compareVersions(asText(a), asText(b)),
  ),
  helper(
    'isVersion(version, atLeast) → boolean',
    'Whether a version is at least another one: isVersion(haproxy.version, "3.4").',
    (version, least) => compareVersions(asText(version), asText(least)) >= 0,
  ),
];
