import { GLOBAL_TEST, type Fixtures, type HttpResource, type ValidationTest } from '../contract/config.ts';
import type { KubeObject, Json, JsonObject } from '../contract/object.ts';
import { contentKey, fixtureIdentity, fixtureName } from './fixtures.ts';
import { definedIn, nullRecord, twice, type MergeReport } from './merge-named.ts';
import { originAt, problemAt, type ParsedSource } from './parse-source.ts';
import type { ParsedContent } from './source-schema.ts';
import { isJsonObject, mergeJson } from '../contract/merge-json.ts';
import { canonicalJson } from '../tools/canonical-json.ts';

/** Types parsed fixtures as Kubernetes objects. The schema checks only a few fields and passes the others through. */
function fixturesOf(fixtures: object): Fixtures {
  return fixtures as Fixtures;
}

/** Adds one source's fixtures of the shared test `_global` to those of earlier sources. */
function addGlobalFixtures(
  parsed: ParsedSource,
  seen: Map<string, ParsedSource>,
  all: Map<string, KubeObject[]>,
  { problems }: MergeReport,
): void {
  for (const [watch, objects] of Object.entries(
    fixturesOf(parsed.content.validationTests[GLOBAL_TEST]?.fixtures ?? {}),
  )) {
    const list = all.get(watch) ?? [];
    all.set(watch, list);
    for (const [index, object] of objects.entries()) {
      const identity = `${watch} ${fixtureIdentity(object)}`;
      const first = seen.get(identity);
      if (first !== undefined && first !== parsed) {
        const path = ['validationTests', GLOBAL_TEST, 'fixtures', watch, index];
        const also = definedIn(first, ['validationTests', GLOBAL_TEST, 'fixtures', watch]);
        problems.push(
          problemAt(parsed.source, path, `${fixtureName(object)} is also a shared fixture of ${also}`),
        );
        continue;
      }
      seen.set(identity, parsed);
      list.push(object);
    }
  }
}

/** Adds one source's mocked HTTP responses of the shared test `_global`. Two bodies for one URL are an error. */
function addGlobalContents(parsed: ParsedSource, all: Map<string, HttpResource>, report: MergeReport): void {
  const own = parsed.content.validationTests[GLOBAL_TEST]?.httpResources ?? [];
  for (const [index, resource] of own.entries()) {
    const key = contentKey(resource.url);
    if (all.has(key)) {
      const path = ['validationTests', GLOBAL_TEST, 'httpResources', index];
      report.problems.push(problemAt(parsed.source, path, `${resource.url} has a shared content already`));
    }
    all.set(key, resource);
  }
}

/** Merges the `_global` test of all sources: its fixtures, HTTP responses, settings and requirements accumulate. */
function mergeGlobal(sources: readonly ParsedSource[], report: MergeReport): ValidationTest | undefined {
  const contributors = sources.filter(({ content }) => content.validationTests[GLOBAL_TEST] !== undefined);
  const first = contributors[0];
  if (first === undefined) return undefined;
  const seen = new Map<string, ParsedSource>();
  const fixtures = new Map<string, KubeObject[]>();
  const contents = new Map<string, HttpResource>();
  const requires = new Set<string>();
  for (const parsed of contributors) {
    addGlobalFixtures(parsed, seen, fixtures, report);
    addGlobalContents(parsed, contents, report);
    for (const name of parsed.content.validationTests[GLOBAL_TEST]!.requires) requires.add(name);
  }
  return {
    fixtures: nullRecord(fixtures),
    httpResources: [...contents.values()],
    settings: mergeGlobalSettings(contributors, report),
    requires: [...requires],
    assertions: [],
    origin: originAt(first.source, ['validationTests', GLOBAL_TEST]),
  };
}

/** Reports an object that occurs twice in a test's fixtures, because templates would see only one of the two. */
function refuseTwins(parsed: ParsedSource, test: string, { problems }: MergeReport): void {
  for (const [watch, objects] of Object.entries(fixturesOf(parsed.content.validationTests[test]!.fixtures))) {
    const seen = new Set<string>();
    for (const [index, object] of objects.entries()) {
      const identity = fixtureIdentity(object);
      const path = ['validationTests', test, 'fixtures', watch, index];
      if (seen.has(identity))
        problems.push(problemAt(parsed.source, path, `${fixtureName(object)} stands twice in this list`));
      seen.add(identity);
    }
  }
}

/** Reports a URL that occurs twice in a test's mocked HTTP responses. */
function refuseTwinContents(parsed: ParsedSource, test: string, { problems }: MergeReport): void {
  const seen = new Set<string>();
  for (const [index, { url }] of parsed.content.validationTests[test]!.httpResources.entries()) {
    const path = ['validationTests', test, 'httpResources', index, 'url'];
    if (seen.has(contentKey(url)))
      problems.push(problemAt(parsed.source, path, `${url} stands twice in this list`));
    seen.add(contentKey(url));
  }
}

/** Removes the tests of libraries that build on a test which no source has: its library, with its watches, is not in use. */
export function withoutBaselessTests(sources: readonly ParsedSource[]): readonly ParsedSource[] {
  const names = new Set(sources.flatMap(({ content }) => Object.keys(content.validationTests)));
  return sources.map((parsed) => {
    if (parsed.source.kind === 'config') return parsed;
    const tests = Object.entries(parsed.content.validationTests).filter(
      ([, test]) => !('buildsOn' in test) || names.has(test.buildsOn),
    );
    return {
      ...parsed,
      content: {
        ...parsed.content,
        validationTests: Object.fromEntries(tests) as ParsedContent['validationTests'],
      },
    };
  });
}

/** Collects the tests of all sources. The same test name in two sources is an error, except for the shared test `_global`. */
export function mergeTests(
  sources: readonly ParsedSource[],
  report: MergeReport,
): Readonly<Record<string, ValidationTest>> {
  const owners = new Map<string, ParsedSource>();
  const merged = new Map<string, ValidationTest>();
  const shared = mergeGlobal(sources, report);
  if (shared !== undefined) merged.set(GLOBAL_TEST, shared);
  const testSettings = sources.map(({ content }) => content.testSettings ?? {}).reduce(mergeJson, {});
  for (const parsed of sources) {
    for (const [name, test] of Object.entries(parsed.content.validationTests)) {
      refuseTwins(parsed, name, report);
      if (name !== GLOBAL_TEST) refuseTwinContents(parsed, name, report);
      if (name === GLOBAL_TEST || test === undefined || !('assertions' in test)) continue;
      const first = owners.get(name);
      if (first !== undefined) {
        report.problems.push(
          twice(first, parsed, ['validationTests', name], 'tests are never merged nor overridden'),
        );
        continue;
      }
      owners.set(name, parsed);
      const origin = originAt(parsed.source, ['validationTests', name]);
      const fixtures = Object.entries(fixturesOf(test.fixtures));
      // Tests without fixtures keep the operator's settings, so that mistakes in those are found.
      const under = parsed.content.reservedNames !== undefined && fixtures.length > 0 ? testSettings : {};
      merged.set(name, {
        ...test,
        settings: mergeJson(under, test.settings),
        fixtures: nullRecord(fixtures),
        origin,
      });
    }
  }
  return nullRecord(merged);
}

type Path = readonly string[];

const ROOT: Path = ['validationTests', GLOBAL_TEST, 'settings'];

/** Paths where the two settings have different values. */
function conflicts(a: JsonObject, b: JsonObject, path: Path): readonly Path[] {
  return Object.keys(b).flatMap((key): readonly Path[] => {
    if (!Object.hasOwn(a, key)) return [];
    const [left, right]: [Json | undefined, Json | undefined] = [a[key], b[key]];
    if (isJsonObject(left) && isJsonObject(right)) return conflicts(left, right, [...path, key]);
    return canonicalJson(left) === canonicalJson(right) ? [] : [[...path, key]];
  });
}

/** Merges the settings of all sources' shared tests. Two different values for one setting are an error. */
function mergeGlobalSettings(contributors: readonly ParsedSource[], { problems }: MergeReport): JsonObject {
  const settingsOf = ({ content }: ParsedSource) => content.validationTests[GLOBAL_TEST]!.settings;
  let merged: JsonObject = {};
  for (const [index, parsed] of contributors.entries()) {
    const settings = settingsOf(parsed);
    for (const earlier of contributors.slice(0, index)) {
      for (const path of conflicts(settingsOf(earlier), settings, ROOT)) {
        const message = `${definedIn(earlier, path)} gives it another value for all tests`;
        problems.push(problemAt(parsed.source, path, message));
      }
    }
    merged = mergeJson(merged, settings);
  }
  return merged;
}
