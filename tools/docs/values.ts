import { readFileSync } from 'node:fs';
import { isMap, isScalar, parseDocument, type Pair, type YAMLMap } from 'yaml';
import { typeOf, type Schema } from './schema-rows.ts';
import { code, table } from '../../cli/src/docs/table.ts';

const chart = new URL('../../chart/', import.meta.url);

const INTRODUCTION = `# Values of the chart

\`helm install\` takes them with \`--set KEY=VALUE\` or \`--values FILE\`; [install](../operate/install.md) has examples. Helm refuses unknown keys and
wrong types. \`npm run docs\` writes this page from [values.yaml](../../chart/values.yaml) and its schema.
`;

interface Value {
  readonly path: readonly string[];
  readonly comment: string | undefined;
  readonly default: unknown;
  /** The values below this one, if they have comments of their own. */
  readonly below: readonly Value[];
}

/** The text of docs/reference/values.md: plain values, then a section for each group. */
export function valuesPage(): string {
  const schema = JSON.parse(readFileSync(new URL('values.schema.json', chart), 'utf8')) as Schema;
  const { contents, commentBefore } = parseDocument(readFileSync(new URL('values.yaml', chart), 'utf8'));
  if (!isMap(contents)) throw new Error('values.yaml is no mapping');
  const values = valuesBelow(contents, [], commentBefore);
  const sections = values
    .filter(({ below }) => below.length > 0)
    .map(
      (group) =>
        `\n## ${group.path.join('.')}\n\n${asMarkdown(group.comment ?? '')}\n\n${tableOf(group.below, schema)}`,
    );
  return [
    INTRODUCTION,
    tableOf(
      values.filter(({ below }) => below.length === 0),
      schema,
    ),
    ...sections,
  ].join('\n');
}

function valuesBelow(map: YAMLMap, above: readonly string[], before?: string | null): readonly Value[] {
  return (map.items as readonly Pair[]).map(({ key, value }, index) => {
    if (!isScalar(key)) throw new Error(`values.yaml: a key of ${above.join('.')} is no text`);
    const path = [...above, String(key.value)];
    // The parser gives the comment above the first key to the mapping.
    const comment = key.commentBefore ?? (index === 0 ? (map.commentBefore ?? before) : undefined);
    const below = isMap(value) ? valuesBelow(value, path) : [];
    return {
      path,
      comment: comment?.replaceAll(/\s*\n\s*/g, ' ').trim(),
      default: (value as { toJSON(): unknown } | null)?.toJSON() ?? null,
      below: below.some((one) => one.comment !== undefined) ? below : [],
    };
  });
}

function tableOf(values: readonly Value[], schema: Schema): string {
  return table(
    ['value', 'type', 'default', 'meaning'],
    values.flatMap((value) => rowsOf(value, schema)),
  );
}

/** Names of pages become links. `<name>` would be a tag. */
function asMarkdown(comment: string): string {
  return comment
    .replaceAll(/docs\/(\w+)\/([\w-]+)\.md/g, '[$2](../$1/$2.md)')
    .replaceAll('<', String.raw`\<`);
}

/** A row for a value, or for each one below it. Fields that Kubernetes defines are explained in the schema. */
function rowsOf(value: Value, schema: Schema): readonly (readonly string[])[] {
  if (value.below.length > 0) return value.below.flatMap((one) => rowsOf(one, schema));
  const key = value.path.join('.');
  const own = value.path.reduce<Schema | undefined>((of, step) => of?.properties?.[step], schema);
  if (own === undefined) throw new Error(`values.schema.json does not have ${key}`);
  const meaning = value.comment ?? own.description;
  if (meaning === undefined)
    throw new Error(`${key} has neither a comment in values.yaml nor a description in values.schema.json`);
  const isEmpty = value.default === '' || value.default === null;
  return [[code(key), typeOf(own), isEmpty ? '' : code(value.default), asMarkdown(meaning)]];
}
