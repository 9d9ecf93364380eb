import { z } from 'zod';
import { code, table } from '../../cli/src/docs/table.ts';
import { clusterPreset, foldersPreset } from '../../lib/presets/src/index.ts';
import { commentAbove, commentText, productSources, type Source } from './declarations.ts';
import { page, plain, unaligned } from './page.ts';
import { keyOf, schemaRows, type Schema } from './schema-rows.ts';

const INTRODUCTION = `The [host configuration](../extend/plugins.md#the-host-configuration) sets these; with the chart, \`controller.plugins\` does. The defaults are those of the plugins.
Commands and the chart set some options themselves: \`haptic plugins\` prints the values in force. Times are milliseconds or [durations](settings.md#durations-and-sizes).`;

interface Options extends Schema {
  readonly default?: unknown;
  readonly const?: string;
  readonly properties?: Readonly<Record<string, Options>>;
  readonly oneOf?: readonly Options[];
  readonly anyOf?: readonly Options[];
}

export function pluginOptionsPage(): string {
  const all = productSources();
  const entries = [...clusterPreset({}, {}).plugins, ...foldersPreset({}).plugins];
  const sections = [...new Map(entries.map(({ use, plugin }) => [use, plugin]))]
    .toSorted(([one], [other]) => (one < other ? -1 : 1))
    .flatMap(([use, { name, options }]) => {
      const rows = rowsOf(
        options,
        all.filter(({ path }) => path.startsWith(`plugins/${name}/`)),
      );
      return rows.length === 0 ? [] : [`## ${use}`, unaligned(table(['option', 'default', 'meaning'], rows))];
    });
  return page('Options of plugins', 'the schemas of the shipped plugins', [INTRODUCTION, ...sections]);
}

function rowsOf(options: z.ZodType, files: readonly Source[]): readonly (readonly string[])[] {
  const json = (io: 'input' | 'output'): Options =>
    z.toJSONSchema(options, { io, unrepresentable: 'any', reused: 'inline' }) as Options;
  const variants = (schema: Options): readonly Options[] => schema.oneOf ?? schema.anyOf ?? [schema];
  const rows = (io: 'input' | 'output'): ReadonlyMap<string, Options> =>
    new Map(
      variants(json(io)).flatMap((one) => schemaRows(one).map(({ path, schema }) => [keyOf(path), schema])),
    );
  // zod puts the default of a converted value, such as a duration, only into the schema of the output.
  const outputs = rows('output');
  const modes = variants(json('input')).flatMap(({ properties }) => properties?.['mode']?.const ?? []);
  return [...rows('input')].flatMap(([key, schema]) => {
    const value = schema.default ?? outputs.get(key)?.default;
    const meaning = plain(commentOf(key.split('.').at(-1)!, files));
    const isGroup = schema.properties !== undefined;
    const isFunction = Object.keys(schema).length === 0 && value === undefined;
    if (isFunction || (isGroup && meaning === '')) return [];
    const values = key === 'mode' ? modes : schema.enum;
    const choices = values === undefined ? '' : ` One of ${values.map(code).join(', ')}.`;
    return [[code(key), value === undefined || isGroup ? '' : code(value), meaning + choices]];
  });
}

/** The comment above the key in a zod schema of the plugin. */
function commentOf(key: string, files: readonly Source[]): string {
  const comments = files
    .filter(({ path }) => /\/src\/(?:options|index|plugin|[\w-]+-settings)\.ts$/.test(path))
    .flatMap(({ text }) =>
      [...text.matchAll(new RegExp(`^ +${key}: `, 'gm'))].map(({ index }) => commentAbove(text, index)),
    );
  return commentText(comments.find((comment) => comment !== '') ?? '');
}
