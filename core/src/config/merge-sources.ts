import {
  GLOBAL_TEST,
  type ConfigSet,
  type ConfigSource,
  type MergedConfig,
  type MergedSource,
  type Override,
  type TemplateContent,
  type WatchContent,
} from '../contract/config.ts';
import { Bug, Refused, type Problem } from '../contract/errors.ts';
import { mergeJson } from '../contract/merge-json.ts';
import { checkReferences, checkSkippedTests } from './check-references.ts';
import { deepFreeze } from '../tools/deep-freeze.ts';
import { digestOf, type Hash } from './digest.ts';
import { completeCopy } from './copied-library.ts';
import { checkReplacing, withoutFormerTexts } from './replacing.ts';
import { givesWay, yieldNames } from './yield-names.ts';
import { mergeNamed, overrideOf, type MergeReport, twice, nullRecord } from './merge-named.ts';
import { mergeTests, withoutBaselessTests } from './merge-tests.ts';
import { parseSource, problemAt, type ParsedSource, originAt } from './parse-source.ts';
import type { OwnedKey } from './source-schema.ts';
import { canonicalJson } from '../tools/canonical-json.ts';
import type { ParsedWatch } from './watch-schema.ts';

/** Checks the order of the sources. A wrong order is a defect of the source plugin, not a mistake of the user. */
function checkOrder(sources: readonly ConfigSource[]): void {
  const configs = sources.filter(({ kind }) => kind === 'config');
  if (configs.length !== 1 || sources.at(-1)!.kind !== 'config') {
    throw new Bug(
      `a config set is libraries and then one config, got: ${sources.map(({ kind }) => kind).join(', ')}`,
    );
  }
}

function byKindAndName(a: Override, b: Override): number {
  const [left, right] = [`${a.kind} ${a.name}`, `${b.kind} ${b.name}`];
  return left < right ? -1 : Number(left > right);
}

function parseAll(sources: readonly ConfigSource[], owned: readonly OwnedKey[]): readonly ParsedSource[] {
  const problems: Problem[] = [];
  const names = new Set<string>();
  const parsed = sources.flatMap((source) => {
    if (source.kind === 'library' && names.has(source.name)) {
      problems.push(problemAt(source, [], `library "${source.name}" stands twice in the set`));
    }
    names.add(source.name);
    try {
      return [parseSource(source, owned)];
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      problems.push(...error.problems);
      return [];
    }
  });
  if (problems.length > 0) throw new Refused(problems);
  return parsed;
}

function mergedSource({ source: { kind, name }, content }: ParsedSource): MergedSource {
  return { kind, name, sharedFixtures: content.validationTests[GLOBAL_TEST]?.fixtures ?? {} };
}

/**
 * Merges the sources into one configuration. The result depends only on the sources and their order.
 * @throws Refused with the problems of all sources; conflicts between sources are reported when each source is valid.
 */
export function mergeSources(set: ConfigSet, owned: readonly OwnedKey[], hash: Hash): MergedConfig {
  checkOrder(set.sources);
  const report: MergeReport = { problems: [], overrides: [] };
  const completed = parseAll(set.sources, owned).map((parsed) => {
    const { original } = parsed.source;
    return original === undefined ? parsed : completeCopy(parsed, parseSource(original, owned), hash, report);
  });
  const libraries = completed.slice(0, -1);
  const written = [...libraries, withoutFormerTexts(completed.at(-1)!, libraries, hash)];
  const { sources, yielded } = yieldNames(withoutBaselessTests(written), hash);
  const config = sources.at(-1)!;
  const isOwn = (kind: string, name: string) => yielded.some((one) => one.kind === kind && one.name === name);
  checkReplacing(config, libraries, { hash, isOwn }, report.problems);
  const haproxyConfig = mergeMainTemplate(sources, report);
  const controller = config.controller!;
  const watchedResources = mergeWatches(sources, controller.debounce, report);
  const contents = {
    templateSnippets: mergeNamed('templateSnippets', sources, report),
    maps: mergeNamed('maps', sources, report),
    files: mergeNamed('files', sources, report),
    sslCertificates: mergeNamed('sslCertificates', sources, report),
    k8sResources: mergeNamed('k8sResources', sources, report),
    annotations: mergeNamed('annotations', sources, report),
    validationTests: mergeTests(sources, report),
  };
  checkReferences(sources, watchedResources, report.problems);
  checkSkippedTests(config, contents.validationTests, report.problems);
  if (haproxyConfig === undefined || report.problems.length > 0) throw new Refused(report.problems);
  const merged = {
    ...contents,
    haproxyConfig,
    watchedResources,
    settings: sources.map(({ content }) => content.settings).reduce(mergeJson, {}),
    controller,
    owned: config.owned,
    overrides: report.overrides.toSorted(byKindAndName),
    ...(yielded.length > 0 && { yielded }),
    sources: sources.map(mergedSource),
  };
  return deepFreeze({ ...merged, digest: digestOf(merged, hash) });
}

/** The main template. Exactly one library, or the config, must supply it; the config overrides the library's. */
function mergeMainTemplate(
  sources: readonly ParsedSource[],
  { problems, overrides }: MergeReport,
): TemplateContent | undefined {
  let winner: ParsedSource | undefined;
  for (const parsed of sources) {
    if (parsed.content.haproxyConfig === undefined) continue;
    if (winner !== undefined && parsed.source.kind === 'library') {
      problems.push(twice(winner, parsed, ['haproxyConfig'], 'exactly one library may supply it'));
      continue;
    }
    if (winner !== undefined) {
      const [of, by] = [winner.source.name, parsed.source.name];
      const override = { kind: 'haproxyConfig', name: 'haproxyConfig', of, by };
      overrides.push(overrideOf(override, parsed.content.haproxyConfig, winner.content.haproxyConfig!));
    }
    winner = parsed;
  }
  if (winner === undefined) {
    const config = sources.at(-1)!.source;
    problems.push(problemAt(config, [], 'no source supplies haproxyConfig, the main template'));
    return undefined;
  }
  const { template } = winner.content.haproxyConfig!;
  return { template, requires: [], origin: originAt(winner.source, ['haproxyConfig', 'template']) };
}

/** Serialises a watch definition for comparison. Order matters only among API versions, where it is the preference. */
function identity(watch: ParsedWatch): string {
  const { indexBy, ignoreFields, namespaces } = watch;
  return canonicalJson({
    ...watch,
    indexBy: indexBy.toSorted(),
    ignoreFields: ignoreFields.toSorted(),
    namespaces: namespaces.toSorted(),
  });
}

/** EndpointSlice changes are not debounced, because stale endpoints lose traffic. */
function defaultDebounce(watch: ParsedWatch, usual: number): number {
  return watch.resources === 'endpointslices' ? 0 : usual;
}

/** Merges watches. Different definitions of one name in two libraries are an error; the config overrides every library. */
function mergeWatches(
  sources: readonly ParsedSource[],
  usualDebounce: number,
  { problems, overrides }: MergeReport,
): Readonly<Record<string, WatchContent>> {
  const merged = new Map<string, { readonly owner: ParsedSource; readonly watch: ParsedWatch }>();
  for (const parsed of sources) {
    for (const [name, watch] of Object.entries(parsed.content.watchedResources)) {
      const first = merged.get(name);
      if (first !== undefined && identity(first.watch) === identity(watch)) continue;
      const isOwn = first?.watch.resources === watch.resources && givesWay(first.owner, parsed, name);
      if (first !== undefined && parsed.source.kind === 'library' && !isOwn) {
        const rule = 'different definitions of one watch do not unite';
        problems.push(twice(first.owner, parsed, ['watchedResources', name], rule));
        continue;
      }
      if (first !== undefined) {
        const of = first.owner.source.name;
        overrides.push({ kind: 'watchedResources', name, of, by: parsed.source.name });
      }
      // The templates of both libraries look objects up by their own indexes.
      const indexBy =
        isOwn && parsed.source.kind === 'library'
          ? [...new Set([...watch.indexBy, ...first.watch.indexBy])]
          : watch.indexBy;
      merged.set(name, { owner: parsed, watch: { ...watch, indexBy } });
    }
  }
  if (merged.size === 0) {
    problems.push(
      problemAt(sources.at(-1)!.source, [], 'no source declares watchedResources: there is nothing to route'),
    );
  }
  return nullRecord(
    Array.from(merged, ([name, { watch }]) => {
      return [name, { ...watch, debounce: watch.debounce ?? defaultDebounce(watch, usualDebounce) }] as const;
    }),
  );
}
