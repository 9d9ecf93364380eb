type Schema = Readonly<Record<string, unknown>>;

/**
 * Completes a JSON schema so that Helm's message about an unknown value also has the nearest known name: "missing property 'replicas?'".
 * `additionalProperties: false` alone gives only the place. (`propertyNames` would say it more directly, but Helm prints a wrong place for
 * it.)
 */
export function withNearestNames({ definitions: _former, ...schema }: Schema): Schema {
  const definitions: Record<string, Schema> = {};
  return { ...complete(schema, 'values', definitions), definitions };
}

function complete(schema: Schema, place: string, definitions: Record<string, Schema>): Schema {
  const { if: _if, else: _else, ...own } = schema;
  const { properties, items } = own as {
    readonly properties?: Record<string, Schema>;
    readonly items?: Schema;
  };
  const completed = { ...own };
  if (items !== undefined) completed['items'] = complete(items, `${place}[]`, definitions);
  if (properties === undefined) return completed;
  const inner = Object.entries(properties);
  completed['properties'] = Object.fromEntries(
    inner.map(([name, value]) => [name, complete(value, `${place}.${name}`, definitions)]),
  );
  if (schema['additionalProperties'] !== false) return completed;
  const names = Object.keys(properties);
  const unknown = suggestion(names, place, definitions);
  return { ...completed, if: { propertyNames: { $ref: `#/definitions/${place}` } }, else: unknown };
}

/** A schema that suggests the known name nearest to an unknown key. Uses one definition for each name, to avoid deep nesting. */
function suggestion(names: readonly string[], place: string, definitions: Record<string, Schema>): Schema {
  definitions[place] = { enum: names };
  const known = { $ref: `#/definitions/${place}` };
  // Longer names first, so that "volumeMount" is not taken for "volumes".
  const tried = names.toSorted((a, b) => b.length - a.length);
  const from = (index: number): Schema =>
    index < tried.length
      ? { $ref: `#/definitions/${place}.${tried[index]}?` }
      : { required: [`one of ${names.join(', ')}`] };
  for (const [index, name] of tried.entries()) {
    definitions[`${place}.${name}?`] = {
      if: { propertyNames: { anyOf: [known, { not: { pattern: resembling(name) } }] } },
      // oxlint-disable-next-line unicorn/no-thenable -- a keyword of JSON schemas, not a promise
      then: from(index + 1),
      else: { required: [`${name}?`] },
    };
  }
  return from(0);
}

/** Matches texts that begin or end like the name. A single wrong letter leaves one of the halves intact. */
function resembling(name: string): string {
  const half = Math.max(2, Math.floor(name.length / 2));
  return `^${name.slice(0, half)}|${name.slice(-half)}$`;
}
