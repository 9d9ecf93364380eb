import { didYouMean, isJsonObject, z, type KubeObject, type Problem } from '@haptic/core/contract';

/** The part of OpenAPI that names fields and their types. */
interface Schema {
  readonly type?: string;
  readonly $ref?: string;
  readonly allOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
  readonly 'x-kubernetes-embedded-resource'?: boolean;
  readonly 'x-kubernetes-group-version-kind'?: readonly Readonly<
    Record<'group' | 'version' | 'kind', string>
  >[];
}

export interface KindSchema {
  readonly apiVersion: string;
  readonly kind: string;
  readonly schema: Schema;
  /** The targets of `$ref`. */
  readonly components: Readonly<Record<string, Schema>>;
}

const anySchema = z.custom<Schema>(isJsonObject);
const OpenApi = z.object({ components: z.object({ schemas: z.record(z.string(), anySchema) }) });
const DefinitionSpec = z.object({
  group: z.string(),
  names: z.object({ kind: z.string(), plural: z.string() }),
  versions: z.array(
    z.object({ name: z.string(), served: z.boolean(), schema: z.object({ openAPIV3Schema: anySchema }) }),
  ),
});

export function openApiKinds(document: unknown, where: string): readonly KindSchema[] {
  const components = OpenApi.safeParse(document).data?.components.schemas;
  if (components === undefined)
    throw new Error(`${where}: expected an OpenAPI 3 document or a CustomResourceDefinition`);
  return Object.values(components).flatMap((schema) =>
    (schema['x-kubernetes-group-version-kind'] ?? []).map(({ group, version, kind }) => {
      return { apiVersion: group === '' ? version : `${group}/${version}`, kind, schema, components };
    }),
  );
}

export function definedKinds(
  definition: KubeObject,
): readonly (KindSchema & { readonly resource: string })[] {
  const { data: spec, error } = DefinitionSpec.safeParse(definition['spec']);
  if (error)
    throw new Error(`CustomResourceDefinition ${definition.metadata.name}: ${z.prettifyError(error)}`);
  return spec.versions
    .filter(({ served }) => served)
    .map(({ name, schema: { openAPIV3Schema } }) => ({
      apiVersion: `${spec.group}/${name}`,
      kind: spec.names.kind,
      resource: spec.names.plural,
      schema: { ...openAPIV3Schema, 'x-kubernetes-embedded-resource': true },
      components: {},
    }));
}

/** Fields that every object may have even if its CRD does not declare them. */
const IMPLICIT = { apiVersion: {}, kind: {}, metadata: {} };

/** Unknown fields and wrong types, for which the API server would refuse the object in the middle of a release. */
export function fieldProblems(
  object: KubeObject,
  { schema: root, components }: KindSchema,
): readonly Problem[] {
  const at = (path: readonly string[], message: string): Problem[] => [
    { where: `${object.kind} ${object.metadata.name}, ${path.join('.')}`, message },
  ];

  function check(value: unknown, schema: Schema, path: readonly string[]): readonly Problem[] {
    if (value === null) return [];
    const reference = schema.$ref ?? schema.allOf?.[0]?.$ref;
    if (reference !== undefined) return check(value, components[reference.split('/').at(-1)!] ?? {}, path);
    const { type, items = {}, additionalProperties: others } = schema;
    if (type !== undefined && !hasType(value, type))
      return at(path, `expected ${type}, got ${typeOf(value)}`);
    if (Array.isArray(value))
      return value.flatMap((item, index) => check(item, items, [...path, `${index}`]));
    if (!isJsonObject(value)) return [];
    const known = new Map<string, Schema>(
      Object.entries({ ...schema.properties, ...(schema['x-kubernetes-embedded-resource'] && IMPLICIT) }),
    );
    const isOpen = !schema.properties || others === true || schema['x-kubernetes-preserve-unknown-fields'];
    return Object.entries(value).flatMap(([name, field]) => {
      const own = known.get(name) ?? others;
      if (typeof own === 'object') return check(field, own, [...path, name]);
      return isOpen ? [] : at([...path, name], `unknown field${didYouMean(name, known.keys())}`);
    });
  }
  return check(object, root, []);
}

const typeOf = (value: unknown): string => (Array.isArray(value) ? 'array' : typeof value);
const hasType = (value: unknown, type: string): boolean =>
  type === 'integer' ? Number.isInteger(value) : typeOf(value) === type;
