import { beforeAll, expect, test } from 'vitest';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { isSoak } from '../support/soak.ts';
import { largeCopies, singleCopies, type Copy } from './copies.ts';
import type { Part } from './shop.ts';
import { ALL_PARTS, rightAnswers, Trial } from './trial.ts';

// `npm test` sends requests to every copy, and runs the validation tests for some. The long run does both for all, on each HAProxy.

const predatesFeatures = ({ release }: Copy): boolean => ['first', '0.1.0'].includes(release);

/** A list of libraries from a release without features has none. */
function partsOf(copy: Copy): readonly Part[] {
  if (copy.config?.['libraryRefs'] === undefined || !predatesFeatures(copy)) return ALL_PARTS;
  return copy.release === 'first' ? ['routing'] : ['routing', 'tls'];
}

async function expectServes(trial: Trial, copy: Copy, validates: boolean): Promise<void> {
  if (validates) expect.soft((await trial.validate(copy)).failures).toEqual([]);
  const parts = partsOf(copy);
  const [answers, right] = [await trial.answers(copy, parts), rightAnswers(parts)];
  // What the copy's release did not have may be refused instead.
  const mayBeClosed = predatesFeatures(copy) && (copy.hasFrontend || /bind|^ssl.yaml/.test(copy.what));
  const closed = Object.keys(rightAnswers(['features'])).filter(
    (title) => mayBeClosed && /^(?:400|503|refused)$/.test(answers[title] ?? ''),
  );
  expect(answers).toEqual({
    ...right,
    ...Object.fromEntries(closed.map((title) => [title, answers[title]])),
  });
}

forEachVersion((haproxy) => {
  let trial: Trial;
  beforeAll(async () => {
    trial = await Trial.start(haproxy);
  });

  test('the site answers rightly without a copy', async () => {
    expect(await trial.answers({}, ALL_PARTS)).toEqual(rightAnswers(ALL_PARTS));
  });

  test.for(singleCopies)('$release: a copy of $what loads and serves', (copy) =>
    expectServes(trial, copy, isSoak),
  );

  const usual = ({ release, what }: Copy): boolean =>
    release !== '0.1.0' && /^(?:all snippets and|all libraries|base)/.test(what);
  test.for(largeCopies.filter((copy) => isSoak || usual(copy)))(
    '$release: a copy of $what loads and serves',
    (copy) => expectServes(trial, copy, true),
  );
}, versionsOfOwnLogic);
