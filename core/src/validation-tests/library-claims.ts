import { fixtureIdentity } from '../config/fixtures.ts';
import type { Fixtures, MergedConfig, Origin, TemplateContent } from '../contract/config.ts';
import type { PreparedTest } from './prepare-test.ts';

/** Configuration sections whose entries can affect a render although no template names them, e.g. a snippet included by a glob. */
const ADDABLE = ['templateSnippets', 'files', 'sslCertificates', 'k8sResources'] as const;

interface Addition {
  readonly kind: (typeof ADDABLE)[number];
  readonly name: string;
  readonly content: TemplateContent;
}

type Source = Pick<Origin, 'kind' | 'source'>;

function positionOf({ sources }: MergedConfig, { kind, source }: Source): number {
  return sources.findIndex((candidate) => candidate.kind === kind && candidate.name === source);
}

/** The entries that later libraries and the config add after `library`. Overrides of earlier entries do not count. */
function additionsTo(config: MergedConfig, library: Source): readonly Addition[] {
  const own = positionOf(config, library);
  return ADDABLE.flatMap((kind) =>
    Object.entries(config[kind]).flatMap(([name, content]) => {
      const replaced = config.overrides.find((override) => override.kind === kind && override.name === name);
      const first =
        replaced === undefined ? content.origin : ({ kind: 'library', source: replaced.of } as const);
      return positionOf(config, first) > own ? [{ kind, name, content }] : [];
    }),
  );
}

/** The added snippets and files that the remaining templates never refer to by exact name, even indirectly. Globs do not count. */
function unnamed(config: MergedConfig, additions: readonly Addition[]): ReadonlySet<TemplateContent> {
  const left = new Set(additions.map(({ content }) => content));
  const contents = ADDABLE.flatMap((kind): readonly TemplateContent[] => Object.values(config[kind]));
  const texts = [config.haproxyConfig, ...contents.filter((content) => !left.has(content))];
  // `texts` grows during the loop, because a referenced template may refer to further ones.
  for (const { template } of texts) {
    for (const { name, content } of additions) {
      if (!left.has(content) || !(template.includes(`"${name}"`) || template.includes(`'${name}'`))) continue;
      left.delete(content);
      texts.push(content);
    }
  }
  return left;
}

/**
 * Removes the snippets and files that later libraries and the config add after `library`, unless a remaining template names them. Overrides
 * and settings of those later sources still apply. Returns the configuration itself if nothing is removed.
 */
export function withoutAdditions(config: MergedConfig, library: Source): MergedConfig {
  const left = unnamed(config, additionsTo(config, library));
  if (left.size === 0) return config;
  const kept = ADDABLE.map((kind) => [
    kind,
    Object.fromEntries(Object.entries(config[kind]).filter(([, content]) => !left.has(content))),
  ]);
  const entries = Object.fromEntries(kept) as Pick<MergedConfig, (typeof ADDABLE)[number]>;
  return { ...config, ...entries, isPartial: true };
}

function withoutLaterFixtures(config: MergedConfig, { test, fixtures }: PreparedTest): Fixtures {
  const later = config.sources.slice(positionOf(config, test.origin) + 1);
  const own = new Set(Object.values(test.fixtures).flat());
  const added = new Set(
    later.flatMap(({ sharedFixtures }) => Object.values(sharedFixtures).flat().map(fixtureIdentity)),
  );
  if (added.size === 0) return fixtures;
  return Object.fromEntries(
    Object.entries(fixtures).map(([watch, objects]) => [
      watch,
      objects.filter((object) => own.has(object) || !added.has(fixtureIdentity(object))),
    ]),
  );
}

/**
 * A library's test in isolation: without the snippets and shared fixtures that later sources add. Returns the test unchanged if they add
 * none, or if it belongs to the config.
 */
export function asItsLibraryKnows(config: MergedConfig, prepared: PreparedTest): PreparedTest {
  const { origin } = prepared.test;
  if (origin.kind === 'config') return prepared;
  const fixtures = withoutLaterFixtures(config, prepared);
  if (fixtures === prepared.fixtures && withoutAdditions(config, origin) === config) return prepared;
  return { ...prepared, fixtures, library: origin };
}
