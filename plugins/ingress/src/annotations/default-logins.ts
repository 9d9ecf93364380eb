import { perObject } from '@haptic/collections';
import { registeredFeatures } from '@haptic/routing';
import type { Outcome } from './outcome.ts';
import { OWN_PREFIX, targetsOf, type Row } from './row.ts';
import type { AnnotationTables } from './tables.ts';
import type { Written } from './written.ts';

// An Ingress has the operator's default login as a whole, or its own as a whole. A mixture would give its own auth service the default's
// cache key, or drop the default's list of headers that clients cannot forge.

/** The annotations of a login that `settings.annotations.defaults` switches on, in all dialects. */
interface DefaultLogin {
  /** Those that switch it on, such as `auth-url`. */
  readonly leads: ReadonlySet<string>;
  /** Those that need a lead. */
  readonly options: ReadonlySet<string>;
}

const loginsOf = perObject((tables: AnnotationTables): readonly DefaultLogin[] => {
  const rows = [...new Set(tables.rows.values())];
  const needed = new Set(rows.flatMap(({ needs }) => needs));
  const leads = rows.filter((row) => needed.has(row) && row.needs.length === 0);
  const byLogin = Map.groupBy(leads, (row) => loginOf(row, tables));
  return [...byLogin].flatMap(([login, own]) => {
    if (login === undefined || !own.some(({ name }) => tables.settings.defaults[name])) return [];
    const follows = (row: Row, depth = 0): boolean =>
      depth < 8 && row.needs.some((need) => own.includes(need) || follows(need, depth + 1));
    return { leads: namesOf(own), options: namesOf(rows.filter((row) => follows(row))) };
  });
});

const namesOf = (rows: readonly Row[]): ReadonlySet<string> => new Set(rows.map(({ name }) => name));

/** The guard of the kind `identity` that an annotation sets. */
function loginOf(row: Row, tables: AnnotationTables): string | undefined {
  const own = [row, ...targetsOf(row.content).flatMap((short) => tables.under(OWN_PREFIX, short) ?? [])];
  return own
    .map(({ field }) => field[1] ?? '')
    .find((name) => registeredFeatures().get(name)?.guards === 'identity');
}

const variantsOf = perObject((_tables: AnnotationTables) => new Map<string, AnnotationTables>());

/** The tables for an Ingress with these annotations: without the defaults of the logins that it replaces. */
export function tablesFor(tables: AnnotationTables, chosen: ReadonlyMap<Row, Written>): AnnotationTables {
  const replaced = loginsOf(tables).filter(({ leads }) =>
    chosen.entries().some(([{ name }, { value }]) => leads.has(name) && value.trim() !== ''),
  );
  if (replaced.length === 0) return tables;
  const names = replaced.flatMap(({ leads, options }) => [...leads, ...options]);
  const [variants, key] = [variantsOf(tables), names.join()];
  if (!variants.has(key)) variants.set(key, tables.withoutDefaults(new Set(names)));
  return variants.get(key)!;
}

/** Takes the annotations out of `chosen` that would change a default login, and returns their outcomes. */
export function refuseChangesOfLogins(
  tables: AnnotationTables,
  chosen: Map<Row, Written>,
): readonly Outcome[] {
  return loginsOf(tables).flatMap(({ leads, options }) =>
    [...chosen].flatMap(([row, written]): Outcome[] => {
      if (!options.has(row.name)) return [];
      chosen.delete(row);
      const lead = [...leads].find((name) => name.startsWith(row.prefix));
      const message = `the login of settings.annotations.defaults holds as a whole; only an own ${lead} replaces it`;
      // Other controllers ignore such an annotation, too.
      const closes = row.prefix === OWN_PREFIX && row.content.security;
      return [{ ...written, declared: row.name, kind: 'inactive', message, closes, spelling: {} }];
    }),
  );
}
