import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { SPECS } from '../../plugins/gateway/src/api/definitions/index.ts';
import { pluralOf } from '../../plugins/source-file/src/objects/kinds.ts';
import { conformanceSuite } from '../../tools/conformance/index.ts';
import { GROUP } from '../support/gateway-objects.ts';

interface Schema {
  readonly [keyword: string]: unknown;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
}

interface Definition {
  readonly spec: {
    readonly versions: readonly {
      readonly name: string;
      readonly schema: { readonly openAPIV3Schema: Schema };
    }[];
  };
}

const NO_LIMIT = new Set<unknown>([undefined, 0, 2 ** 31 - 1]);
const LIMITS = ['minimum', 'maximum', 'minLength', 'maxLength', 'minItems', 'maxItems'];

/** One line for each field and for each of its constraints. */
function factsOf(schema: Schema, path: string): readonly string[] {
  const limits = schema.enum ? [] : LIMITS.filter((name) => !NO_LIMIT.has(schema[name]));
  return [
    `${path} is ${schema.enum?.map(String).sort().join() ?? String(schema['type'])}`,
    ...limits.map((name) => `${path} has ${name} ${String(schema[name])}`),
    ...(schema['pattern'] ? [`${path} has a pattern`] : []),
    ...(schema.required ?? []).map((name) => `${path}.${name} is required`),
    ...Object.entries(schema.properties ?? {}).flatMap(([name, field]) => factsOf(field, `${path}.${name}`)),
    ...(schema.items ? factsOf(schema.items, `${path}[]`) : []),
  ];
}

/** Fields of the definitions up to v1.6. */
const OLDER = /sessionPersistence\.(?:sessionName|idleTimeout|cookieConfig)/;
/** What a refinement checks, or the status refuses. */
const ELSEWHERE =
  /(?:extensionRef|parametersRef|(?:caCertificateRefs|targetRefs)\[\])\.(?:group|kind) is required|^spec\.(?:hostnames|tls\.frontend\.default) is required|addresses\[\]\.type has a pattern/;

const { definitions } = await conformanceSuite();

test.each(Object.entries(SPECS))(
  'a folder knows the fields and limits of a %s as its definition has them',
  async (kind, specOf) => {
    const { spec } = parse(
      await readFile(join(definitions, `${GROUP}_${pluralOf(kind)}.yaml`), 'utf8'),
    ) as Definition;
    for (const { name, schema } of spec.versions) {
      const own = factsOf(z.toJSONSchema(specOf(name)) as Schema, 'spec').filter((fact) => !OLDER.test(fact));
      const theirs = factsOf(schema.openAPIV3Schema.properties!['spec']!, 'spec').filter(
        (fact) => !ELSEWHERE.test(fact),
      );
      expect([...new Set(own).symmetricDifference(new Set(theirs))]).toEqual([]);
    }
  },
);
