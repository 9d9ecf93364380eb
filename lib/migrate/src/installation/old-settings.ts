import type { AnnotationTables } from '@haptic/ingress';
import { textAt, textsAt } from '../fields.ts';
import type { Inventory } from '../inventory.ts';
import type { Carried } from './carried.ts';
import type { Installation } from './installation.ts';

/** Translates the value of one key or flag. */
export type Translator = (value: string, old: OldSettings, key: string) => Carried;

/** A table of translators. Each entry has one or more names, separated by blanks. */
export function table(
  entries: Readonly<Record<string, Translator | Carried>>,
): ReadonlyMap<string, Translator> {
  return new Map(
    Object.entries(entries).flatMap(([names, entry]) =>
      names.split(/\s+/).map((name) => [name, typeof entry === 'function' ? entry : () => entry] as const),
    ),
  );
}

/** As Go reads a boolean. */
export const isTrue = (text: string): boolean => /^(?:1|t|true)$/i.test(text);
export const isBoolean = (text: string): boolean => /^(?:[01tf]|true|false)$/i.test(text);

export function commas(text: string): string[] {
  return text.split(',').flatMap((item) => item.trim() || []);
}

/** The keys and flags of an installation, for translators that depend on others. */
export class OldSettings {
  readonly installation: Installation;
  readonly tables: AnnotationTables;
  readonly inventory: Inventory;
  readonly keys: ReadonlyMap<string, string>;

  constructor(installation: Installation, tables: AnnotationTables, inventory: Inventory) {
    [this.installation, this.tables, this.inventory] = [installation, tables, inventory];
    const data = Object.entries(textsAt(installation.configMap, 'data'));
    this.keys = new Map(data.map(([key, value]) => [key, value.trim()]));
  }

  /** The N of the version 1.N of the controller, if its image tells it. */
  get minorVersion(): number | undefined {
    const [, major, minor] = /:v?([01])\.(\d+)/.exec(textAt(this.installation.container, 'image')) ?? [];
    return minor === undefined ? undefined : Number(major) * Number(minor);
  }

  text(key: string, fallback = ''): string {
    return this.keys.get(key) || fallback;
  }

  isOn(key: string, fallback = false): boolean {
    return isBoolean(this.text(key)) ? isTrue(this.text(key)) : fallback;
  }

  flag(name: string): string {
    return this.installation.flags.get(name) ?? '';
  }
}
