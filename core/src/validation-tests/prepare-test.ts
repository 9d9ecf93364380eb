import { mergeContents, mergeFixtures } from '../config/fixtures.ts';
import {
  GLOBAL_TEST,
  type Fixtures,
  type MergedConfig,
  type Origin,
  type ValidationTest,
} from '../contract/config.ts';
import type { Contents } from '../contract/contents.ts';
import { Refused } from '../contract/errors.ts';
import { mergeJson } from '../contract/merge-json.ts';
import { didYouMean } from '../contract/nearest.ts';
import type { JsonObject } from '../contract/object.ts';

/** A test with its shared fixtures, contents and settings. */
export interface PreparedTest {
  readonly name: string;
  readonly test: ValidationTest;
  readonly fixtures: Fixtures;
  readonly contents: Contents;
  /** The test's settings. The same object as the configuration's unless a test overrides some. */
  readonly settings: JsonObject;
  /** If set, the test is rendered without the snippets that are added after this library, by later libraries or the config. */
  readonly library?: Origin;
}

export function prepareTest(config: MergedConfig, name: string): PreparedTest {
  const shared = config.validationTests[GLOBAL_TEST];
  const test = config.validationTests[name]!;
  const over = mergeJson(shared?.settings ?? {}, test.settings);
  return {
    name,
    test,
    fixtures: mergeFixtures(shared?.fixtures ?? {}, test.fixtures),
    contents: mergeContents(shared?.httpResources ?? [], test.httpResources),
    settings: Object.keys(over).length === 0 ? config.settings : mergeJson(config.settings, over),
  };
}

/** Names of the tests to run, sorted. @throws Refused for an unknown name */
export function testNames(config: MergedConfig, only: readonly string[] | undefined): readonly string[] {
  const names = Object.keys(config.validationTests)
    .filter((name) => name !== GLOBAL_TEST)
    .toSorted((a, b) => (a < b ? -1 : 1));
  const unknown = (only ?? []).filter((name) => !names.includes(name));
  if (unknown.length > 0) {
    const problems = unknown.map((name) => ({
      where: '',
      message: `no test "${name}"${didYouMean(name, names)}`,
    }));
    throw new Refused(problems);
  }
  return only === undefined ? names : names.filter((name) => only.includes(name));
}
