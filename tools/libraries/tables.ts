import { FLAGS } from '../../plugins/routing/src/features/flags.ts';
import { ROUTE_FIELDS } from '../../plugins/routing/src/features/route-value.ts';

/** Ways to read a field of a route's map value, by its position from 1. */
const readers: Readonly<Record<string, (position: number) => string>> = {
  field: (position) => `field(${position},|)`,
  pattern: (position) => `^${'[^|]*|'.repeat(position - 1)}([^|]*)`,
  position: String,
};

/**
 * Fills in what the tables of flags and fields define: `{# acls of flags #}`, HAProxy's converter `{# field NAME #}`, Lua's
 * `{# pattern NAME #}`, and `{# position NAME #}`.
 */
export function withTables(text: string): string {
  return text
    .replace(/^( *)\{# acls of flags #\}$/gm, (_, indent: string) =>
      Object.values(FLAGS)
        .map(({ acl, letter }) => `${indent}acl ${acl} var(txn.flags) -m sub ${letter}`)
        .join('\n'),
    )
    .replace(/\{# (field|pattern|position) (\w+) #\}/g, (tag, reader: string, name: string) => {
      const position = (ROUTE_FIELDS as readonly string[]).indexOf(name) + 1;
      if (position === 0) throw new Error(`${tag}: expected one of ${ROUTE_FIELDS.join(', ')}`);
      return readers[reader]!(position);
    });
}
