import type { RouteExpectation, RouteRequest, Fixtures } from '../contract/config.ts';
import { Refused } from '../contract/errors.ts';
import type { Rendered } from '../contract/render-plan.ts';
import type { Trials } from './assertions.ts';
import { fails, HOLDS, unjudged, type AssertionOutcome } from './outcome.ts';
import type { PreparedTest } from './prepare-test.ts';
import { RouteTrial } from './route-trial.ts';
import type { TestRender, TestStage } from './stage.ts';
import { MAIN_CONFIG } from '../contract/paths.ts';
import { canonicalJson } from '../tools/canonical-json.ts';
import { firstDifference, showDifference } from './excerpts.ts';
import { shownLines } from './secrets.ts';
import { isJsonObject } from '../contract/merge-json.ts';
import type { KubeObject } from '../contract/object.ts';

/** Evaluates the assertions of a test that need further renders or a running HAProxy. */
export class Trial implements Trials, AsyncDisposable {
  readonly noHaproxy: string | undefined;
  readonly #stage: TestStage;
  readonly #prepared: PreparedTest;
  readonly #rendered: Rendered;
  #routes: RouteTrial | undefined;

  constructor(stage: TestStage, prepared: PreparedTest, rendered: Rendered) {
    this.noHaproxy = stage.noHaproxy;
    this.#stage = stage;
    this.#prepared = prepared;
    this.#rendered = rendered;
  }

  /** Renders again, and once more with reordered objects and empty caches. */
  async deterministic(): Promise<AssertionOutcome> {
    const again = await this.#difference('rendered again', {});
    if (again !== undefined) return fails(again);
    const fixtures = permuted(this.#prepared.fixtures);
    const turned = await this.#difference('with its objects in another order', { fixtures, anew: true });
    return turned === undefined ? HOLDS : fails(turned);
  }

  async route(request: RouteRequest, expect: RouteExpectation): Promise<AssertionOutcome> {
    const { probe, signal, render } = this.#stage;
    if (probe === undefined) return unjudged('the validator of HAProxy configurations cannot start HAProxy');
    this.#routes ??= new RouteTrial({
      rendered: this.#rendered,
      settings: this.#prepared.settings,
      probe,
      render: ({ settings, ...own }) => render({ prepared: this.#prepared, settings, probe: own }),
      signal,
    });
    return await this.#routes.validate(request, expect);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#routes?.[Symbol.asyncDispose]();
  }

  async #difference(how: string, changed: Omit<TestRender, 'prepared'>): Promise<string | undefined> {
    try {
      const second = await this.#stage.render({ prepared: this.#prepared, ...changed });
      const difference = renderDifference(this.#rendered, second);
      return difference === undefined ? undefined : `${how}, ${difference}`;
    } catch (error) {
      if (error instanceof Refused) return `${how}, it fails: ${error.message}`;
      throw error;
    }
  }
}

/** The lines of a file. The `stamp` section of haproxy.cfg is blanked, because it only holds a digest of the rest. */
function linesOf({ plan, files }: Rendered, path: string): readonly string[] {
  const text = new TextDecoder().decode(files.read(path));
  const [first] = plan.sections;
  if (path !== MAIN_CONFIG || first?.kind !== 'stamp') return text.split('\n');
  // The `stamp` section is ASCII, so its length in bytes is also its length in characters.
  return [
    ...text.slice(0, first.length).split('\n').slice(0, -1).fill(''),
    ...text.slice(first.length).split('\n'),
  ];
}

function fileDifference(first: Rendered, second: Rendered, path: string): string {
  const [before, after] = [shownLines(first, path), shownLines(second, path)];
  if (before === undefined || after === undefined) return `${path} has another text (it is secret)`;
  const at = firstDifference(linesOf(first, path), linesOf(second, path));
  return [`${path} has another text`, ...showDifference(at, before, after)].join('\n');
}

/** The first difference between two renders; undefined if they are equal. */
function renderDifference(first: Rendered, second: Rendered): string | undefined {
  const digests = new Map(second.files.entries.map(({ path, digest }) => [path, digest]));
  for (const { path, digest } of first.files.entries) {
    if (!digests.has(path)) return `${path} is missing`;
    if (digests.get(path) !== digest) return fileDifference(first, second, path);
    digests.delete(path);
  }
  const [added] = digests.keys();
  if (added !== undefined) return `${added} is an additional file`;
  for (const part of ['binds', 'k8sResources', 'statuses', 'events'] as const) {
    if (canonicalJson(first.plan[part]) !== canonicalJson(second.plan[part]))
      return `${part} of the plan differ`;
  }
  return first.plan.releaseId === second.plan.releaseId ? undefined : 'the plans differ';
}

function reversed(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reversed);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .toReversed()
      .map(([key, member]) => [key, reversed(member)]),
  );
}

/** The same objects in another order. */
function permuted(fixtures: Fixtures): Fixtures {
  const watches = Object.entries(fixtures).toReversed();
  return Object.fromEntries(
    watches.map(([watch, objects]) => [
      watch,
      objects.toReversed().map((object) => reversed(object) as KubeObject),
    ]),
  );
}
