import { cannotDiffer } from '../equal-values.ts';
import { became, unneeded, type Carried } from './carried.ts';
import type { OldSettings } from './old-settings.ts';

/** Makes a key the default of an annotation of the old controller. Undefined if there is no such annotation. */
export function annotationDefault(annotation: string, value: string, old: OldSettings): Carried | undefined {
  const { tables, installation } = old;
  const prefix = tables.dialects.find(({ name }) => name === installation.controller)!.prefixes[0]!;
  const row = tables.find(prefix + annotation);
  if (row === undefined) return undefined;
  const { unsupported, differs, security, values } = row.content;
  if (row.content.unneeded !== undefined) return unneeded(row.content.unneeded);
  try {
    if (value !== '') row.parse(value);
  } catch (error) {
    return { kind: 'invalid', message: (error as Error).message, closes: security };
  }
  if (unsupported !== undefined) {
    const isUsual = value === 'false' || Object.hasOwn(values ?? {}, value);
    if (!isUsual) return { kind: 'unsupported', message: unsupported, closes: security };
  }
  const isEqual = cannotDiffer(row.name, value, (name) => old.text(name), 0);
  return {
    ...became('a default of the annotation', isEqual ? undefined : differs),
    settings: { annotations: { defaults: { [row.name]: value } } },
  };
}
