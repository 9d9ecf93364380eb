import { code } from '../../cli/src/docs/table.ts';

/** The part of JSON schema that CustomResourceDefinitions and the chart's values use. */
export interface Schema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly format?: string;
  readonly pattern?: string;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly 'x-kubernetes-int-or-string'?: boolean;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
}

/** One key of a schema. Members of lists and of free names are steps, too: `validators[].name`, `maps.NAME.match`. */
export interface SchemaRow {
  /** Steps from the root; `[]` for a member of a list, `NAME` for a member with a free name. */
  readonly path: readonly string[];
  readonly schema: Schema;
  readonly isRequired: boolean;
}

/**
 * One row for each key below a schema, parents first. Scalar list items get no row, because the list's type describes them. Fields of
 * embedded Kubernetes objects get none either.
 */
export function schemaRows(schema: Schema, path: readonly string[] = []): readonly SchemaRow[] {
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) return [];
  const named = Object.entries(schema.properties ?? {}).flatMap(([name, member]) => [
    { path: [...path, name], schema: member, isRequired: schema.required?.includes(name) ?? false },
    ...schemaRows(member, [...path, name]),
  ]);
  const { additionalProperties: free, items } = schema;
  return [
    ...named,
    ...(typeof free === 'object' ? schemaRows(free, [...path, 'NAME']) : []),
    ...(items === undefined ? [] : schemaRows(items, [...path, '[]'])),
  ];
}

/** `validators[].name` of the steps `validators`, `[]`, `name`. */
export function keyOf(path: readonly string[]): string {
  return path.join('.').replaceAll('.[]', '[]');
}

/** The type with its limits: `1 to 65535`, `str, beg or end`, `list of texts`. */
export function typeOf(schema: Schema): string {
  if (schema.enum !== undefined) return schema.enum.map(code).join(', ');
  if (schema['x-kubernetes-int-or-string'] === true) return 'number or text';
  const types = [schema.type ?? 'any'].flat();
  return types.map((type) => oneType(type, schema)).join(' or ');
}

const PLURALS: Readonly<Record<string, string>> = {
  text: 'texts',
  duration: 'durations',
  number: 'numbers',
  object: 'objects',
  'any value': 'values',
};

function oneType(type: string, schema: Schema): string {
  switch (type) {
    case 'string':
      if (schema.pattern?.includes('ms(ecs?)?') === true) return 'duration';
      return schema.maxLength === undefined ? 'text' : `text, at most ${schema.maxLength} characters`;
    case 'integer':
    case 'number':
      return range(schema);
    case 'boolean':
      return '`true`, `false`';
    case 'array': {
      const members = `list of ${plural(schema.items)}`;
      return schema.minItems === undefined ? members : `${members}, at least ${schema.minItems}`;
    }
    case 'object':
      return typeof schema.additionalProperties === 'object'
        ? `${plural(schema.additionalProperties)} by name`
        : 'object';
    default:
      return type === 'any' ? 'any value' : type;
  }
}

function plural(schema: Schema = {}): string {
  if (schema.enum !== undefined) return typeOf(schema);
  const { maxLength: _, minimum: _least, maximum: _most, ...plain } = schema;
  const type = typeOf(plain);
  return PLURALS[type] ?? type.replace(/^list of/, 'lists of');
}

function range({ minimum, maximum }: Schema): string {
  if (minimum !== undefined && maximum !== undefined) return `${minimum} to ${maximum}`;
  if (minimum !== undefined) return `number, at least ${minimum}`;
  return maximum === undefined ? 'number' : `number, at most ${maximum}`;
}
