import { readFileSync } from 'node:fs';
import { configSchemaWith, librarySchema } from '@haptic/core/config';
import { isJsonObject, type MergedConfig } from '@haptic/core/contract';
import { isMap, parseDocument, type Scalar } from 'yaml';
import { z } from 'zod';
import { ownedKeys } from '@haptic/presets/owned-keys';
import { clusterPreset } from '@haptic/presets';
import { shippedLibraries } from '@haptic/presets/shipped-libraries';

const KINDS = { HAProxyTemplateConfig: 'config', HAProxyTemplateLibrary: 'library' };

/** A JSON Schema for the files of a configuration: configs, libraries, and bare libraries without `kind`. */
export function editorSchema({ settings, owned }: MergedConfig): object {
  // The editor accepts any value for top-level config keys that belong to an operator's own plugins.
  const keys = [
    ...Object.keys(owned).map((key) => ({ plugin: key, key, schema: z.unknown().optional() })),
    ...ownedKeys(clusterPreset({}, {})),
  ];
  const documents = shippedLibraries.map((path) => parseDocument(readFileSync(path, 'utf8')));
  const comments = new Map(documents.flatMap((document) => commentsOf(document.get('settings'), '')));
  const object = {
    required: ['apiVersion', 'kind', 'metadata'],
    properties: {
      apiVersion: { const: 'haproxy-haptic.org/v1alpha1' },
      kind: { enum: Object.keys(KINDS) },
      metadata: { type: 'object', required: ['name'], properties: { name: { type: 'string' } } },
    },
    allOf: Object.entries(KINDS).map(([kind, name]) =>
      when(
        { properties: { kind: { const: kind } } },
        { properties: { spec: { $ref: `#/definitions/${name}` } } },
      ),
    ),
  };
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'HAPTIC config or library',
    type: 'object',
    ...when({ anyOf: [{ required: ['kind'] }, { required: ['apiVersion'] }] }, object),
    else: { $ref: '#/definitions/library' },
    definitions: {
      config: specSchema(
        configSchemaWith([...new Map(keys.map((one) => [one.key, one])).values()]),
        'config',
      ),
      library: specSchema(librarySchema, 'library'),
      settings: { type: 'object', ...settingSchema(settings, '', comments) },
    },
  };
}

function when(condition: object, consequence: object): object {
  // oxlint-disable-next-line unicorn/no-thenable -- a keyword of JSON Schema
  return { if: condition, then: consequence };
}

function specSchema(schema: z.ZodType, name: string): object {
  const { $schema: _, ...json } = z.toJSONSchema(schema, {
    io: 'input',
    target: 'draft-7',
    unrepresentable: 'any',
  });
  // This schema is embedded under `#/definitions/<name>`, so prefix its root-relative `$ref`s with that path.
  const moved = JSON.parse(
    JSON.stringify(json).replaceAll('"$ref":"#', `"$ref":"#/definitions/${name}`),
  ) as typeof json;
  return { ...moved, properties: { ...moved.properties, settings: { $ref: '#/definitions/settings' } } };
}

/** The schema of a setting, with names and descriptions only: types vary, and templates may read further settings. */
function settingSchema(value: unknown, path: string, comments: ReadonlyMap<string, string>): object {
  const description = comments.get(path);
  if (!isJsonObject(value)) return { description };
  const members = Object.entries(value).map(
    ([key, item]) => [key, settingSchema(item, `${path}/${key}`, comments)] as const,
  );
  return { description, properties: Object.fromEntries(members) };
}

/** For each setting of a library, the comment above it and its default. */
function commentsOf(node: unknown, path: string): readonly (readonly [string, string])[] {
  if (!isMap<Scalar<string>>(node)) return [];
  return node.items.flatMap(({ key, value }, index) => {
    const comment = key.commentBefore ?? (index === 0 ? node.commentBefore : '') ?? '';
    const text = `${comment.replaceAll('\n', '')}${isMap(value) ? '' : ` Default: ${JSON.stringify(value)}`}`;
    return [[`${path}/${key.value}`, text.trim()] as const, ...commentsOf(value, `${path}/${key.value}`)];
  });
}
