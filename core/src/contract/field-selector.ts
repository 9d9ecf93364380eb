import { Refused } from './errors.ts';
import { parseFieldPath, readField } from './field-path.ts';

export type FieldSelector = (object: unknown) => boolean;

/** One requirement of a field selector: the field equals this text, or does not. */
export interface FieldRequirement {
  readonly path: readonly string[];
  readonly value: string;
  readonly equal: boolean;
}

/** The field as text, as the Kubernetes API compares it. A missing field is an empty text. */
function fieldText(object: unknown, names: readonly string[]): string {
  const value = readField(object, names);
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** Parses a field selector of the Kubernetes API: `metadata.name=web,spec.type!=ExternalName`. @throws Refused for bad syntax */
export function parseFieldRequirements(text: string): readonly FieldRequirement[] {
  return (text.trim() === '' ? [] : text.split(/(?<!\\),/)).map((part) => {
    const match = /^\s*([^=!]+?)(==|=|!=)(.*)$/s.exec(part);
    if (match === null)
      throw new Refused(`field selector "${text}": expected path=value or path!=value, got "${part}"`);
    const path = parseFieldPath(match[1]!);
    return { path, value: match[3]!.replaceAll(/\\(.)/gs, '$1'), equal: match[2] !== '!=' };
  });
}

/** Like `parseFieldRequirements`, as one function. @throws Refused */
export function parseFieldSelector(text: string): FieldSelector {
  const requirements = parseFieldRequirements(text);
  return (object) =>
    requirements.every(({ path, value, equal }) => (fieldText(object, path) === value) === equal);
}
