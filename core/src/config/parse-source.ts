import type { z } from 'zod';
import type { ConfigSource, ControllerSettings, Origin } from '../contract/config.ts';
import { Refused, type Problem } from '../contract/errors.ts';
import { goFormProblem } from '../contract/go-project.ts';
import { formatPosition, withNote } from '../contract/yaml/read-yaml.ts';
import { jsonProblems, schemaProblems, type PathProblem } from './schema-problems.ts';
import {
  configSchemaWith,
  librarySchema,
  type OwnedKey,
  type ParsedConfig,
  type ParsedContent,
} from './source-schema.ts';

/** A source whose spec has passed its schema, defaults filled in. */
export interface ParsedSource {
  readonly source: ConfigSource;
  readonly content: ParsedContent;
  /** The `controller` section of the config. Libraries have none. */
  readonly controller?: ControllerSettings;
  /** Values of the keys that plugins own; none in a library. */
  readonly owned: Readonly<Record<string, unknown>>;
}

type Path = readonly (string | number)[];

/** Fields of the spec that only the Go project has. */
const GO_FIELDS = ['dataplane', 'templatingSettings', 'credentialsSecretRef'];

export function sourceName(source: ConfigSource): string {
  return `${source.kind} ${source.name}`;
}

/** The library or config that defines the entry at `path`, and the position of its text. */
export function originAt(source: ConfigSource, path: Path): Origin {
  const position = source.locate?.(path);
  return { kind: source.kind, source: source.name, ...(position === undefined ? {} : { position }) };
}

/** Builds a problem located at its file position, or at the source's name if the position is unknown. */
export function problemAt(
  source: ConfigSource,
  path: Path,
  message: string,
  of: 'key' | 'value' = 'value',
): Problem {
  const text = path.length === 0 ? message : `${path.join('.')}: ${message}`;
  const position = source.locate?.(path, of);
  if (position === undefined) return { where: sourceName(source), message: text };
  const excerpt = source.excerpt?.(position);
  return {
    where: formatPosition(position),
    message: withNote(text, position),
    ...(excerpt === undefined ? {} : { excerpt }),
  };
}

/** Explains a key that is valid in the config but not in a library. */
function misplaced(source: ConfigSource, problem: PathProblem, configKeys: readonly string[]): PathProblem {
  const [key, ...rest] = problem.path;
  if (
    source.kind === 'config' ||
    problem.of !== 'key' ||
    rest.length > 0 ||
    !configKeys.includes(String(key))
  ) {
    return problem;
  }
  return { ...problem, message: `"${key}" belongs in the config: a library holds content only` };
}

/**
 * Validates the spec of one source and fills in its defaults. `owned` are the keys that plugins own in the config kind.
 * @throws Refused with all problems.
 */
export function parseSource(source: ConfigSource, owned: readonly OwnedKey[]): ParsedSource {
  const configSchema = configSchemaWith(owned);
  const schema: z.ZodType = source.kind === 'config' ? configSchema : librarySchema;
  const foreign = GO_FIELDS.filter((field) => !Object.hasOwn(configSchema.shape, field));
  const ofGo = goFormProblem(source.spec, foreign);
  if (ofGo !== undefined) throw new Refused([problemAt(source, [], ofGo)]);
  const unclean = jsonProblems(source.spec);
  // A copy, because the merged configuration is frozen and the source may still change its data.
  const result = schema.safeParse(unclean.length === 0 ? structuredClone(source.spec) : source.spec);
  const wrong = result.success ? [] : schemaProblems(schema, result.error, source.spec);
  const problems = [...unclean, ...wrong].map((problem) => {
    const { path, message, of } = misplaced(source, problem, Object.keys(configSchema.shape));
    return problemAt(source, path, message, of);
  });
  if (problems.length > 0) throw new Refused(problems);
  const data = result.data as ParsedConfig & Readonly<Record<string, unknown>>;
  if (source.kind === 'library') return { source, content: data, owned: {} };
  const values = owned.map(({ key }) => [key, data[key]] as const).filter(([, value]) => value !== undefined);
  return { source, content: data, controller: data.controller, owned: Object.fromEntries(values) };
}
