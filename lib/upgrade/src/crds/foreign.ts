import { GO_PROJECT, type KubeObject, type Problem } from '@haptic/core/contract';

interface Schema {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
}

interface Spec {
  readonly versions: readonly {
    readonly name: string;
    readonly schema?: { readonly openAPIV3Schema?: Schema };
  }[];
}

const MOST_NAMED = 5;
const OPEN = 'x-kubernetes-preserve-unknown-fields';

/**
 * Why a live definition must not be replaced by ours. A release of HAPTIC never removes a field, so one with further fields is another
 * program's, and the API server would drop them from its objects. The annotation of `apply-crds` proves nothing: Helm and kubectl write
 * none, and another program leaves it in place.
 */
export function foreignDefinition(live: KubeObject, ours: KubeObject): Problem | undefined {
  const { versions } = ours['spec'] as Spec;
  const lost = (live['spec'] as Spec).versions.flatMap(({ name, schema }) => {
    const own = versions.find((version) => version.name === name)?.schema?.openAPIV3Schema;
    const { spec = { [OPEN]: schema?.openAPIV3Schema?.[OPEN] ?? false }, status = {} } =
      schema?.openAPIV3Schema?.properties ?? {};
    return own === undefined
      ? [`the version ${name}`]
      : lostFields({ properties: { spec, status } }, own, '');
  });
  if (lost.length === 0) return undefined;
  const named = lost.slice(0, MOST_NAMED).join(', ') + (lost.length > MOST_NAMED ? ' and more' : '');
  return {
    where: live.metadata.name,
    message: `this definition is not replaced, because its objects would lose ${named}. It may belong to ${GO_PROJECT} (see docs/project/go-project.md), or to a newer release`,
  };
}

/** The paths of the fields that objects of the schema `live` may have, and that `own` drops. */
function lostFields(live: Schema, own: Schema, path: string): readonly string[] {
  const below = (name: string): string => (path === '' ? name : `${path}.${name}`);
  const values = (schema: Schema): Schema | undefined =>
    schema.items ??
    (typeof schema.additionalProperties === 'object' ? schema.additionalProperties : undefined);
  const compare = (name: string, theirs: Schema, mine: Schema | undefined): readonly string[] =>
    mine !== undefined
      ? lostFields(theirs, mine, below(name))
      : own[OPEN] || isEmpty(theirs)
        ? []
        : [below(name)];
  if (live[OPEN] && !own[OPEN]) return [below('*')];
  const each = values(live);
  return [
    ...Object.entries(live.properties ?? {}).flatMap(([name, field]) =>
      compare(name, field, own.properties?.[name] ?? values(own)),
    ),
    ...(each === undefined ? [] : compare('*', each, values(own))),
  ];
}

/** Stands for a `spec` or `status` that the definition does not have. */
function isEmpty(schema: Schema): boolean {
  return !Object.values(schema).some(Boolean);
}
