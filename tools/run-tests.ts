import { cpus } from 'node:os';
import {
  createVitest,
  parseCLI,
  TestsNotFoundError,
  type Reporter,
  type TestModule,
  type Vitest,
} from 'vitest/node';
import { endChildrenWithThisProcess } from '../test/haproxy/end-with-parent.ts';
import { slowestFiles } from './slowest-files.ts';
import { printTotals, totalsOf } from './totals-reporter.ts';

/**
 * Runs vitest with the arguments of `vitest run`, then runs each failed test file once more, alone. A file that passes then is
 * unsteady: it is listed with its first error, and does not fail the run. Too many unsteady files do.
 */

const MOST_UNSTEADY = 3;
/** If more test files fail, none is repeated: the cause is not flakiness, and repeating would take too long. */
const MOST_REPEATED = 10;

/** The part of an error outside of every test that tells which file was running. */
interface UnhandledError {
  readonly message?: string;
  readonly VITEST_TEST_PATH?: string;
}

function firstError(module: TestModule, unhandled: readonly UnhandledError[]): string {
  const ofTests = module.children
    .allTests('failed')
    .flatMap((test) => test.result().errors?.map(({ message }) => `${test.fullName}: ${message}`) ?? []);
  const others = [...module.errors(), ...unhandled].map(({ message }) => message);
  const [message = 'the test process ended early'] = [...ofTests, ...others];
  return message.replaceAll(/\s+/g, ' ').slice(0, 300);
}

/** vitest prints errors at the end of a run, which takes long or may be cut off. */
const earlyErrors: Reporter = {
  onTestCaseResult(test) {
    const [error] = test.result().errors ?? [];
    if (error === undefined) return;
    const text = [error.stack ?? error.message, error.diff ?? '']
      .map((part) => part.slice(0, 1_500))
      .join('\n');
    console.log(`error in ${test.module.relativeModuleId}: ${test.fullName}\n${text}`);
  },
};

/** Idle time of an average core since the machine started. */
const idleMs = (): number => cpus().reduce((sum, { times }, _, all) => sum + times.idle / all.length, 0);

/**
 * Runs one group of projects after another, and returns the errors outside of tests. vitest itself would start the clusters of all
 * groups at once, and idle clusters take processor time.
 */
async function runAll(vitest: Vitest): Promise<unknown[]> {
  await vitest.standalone();
  const files = await vitest.globTestSpecifications();
  if (files.length === 0) throw new TestsNotFoundError();
  const groups = Map.groupBy(files, ({ project }) => project.config.sequence.groupOrder);
  const errors: unknown[] = [];
  for (const [, group] of [...groups].toSorted(([a], [b]) => a - b)) {
    const before = idleMs();
    errors.push(...(await vitest.runTestSpecifications(group, true)).unhandledErrors);
    console.log(`an average core was idle for ${Math.round((idleMs() - before) / 1000)} s of this group`);
  }
  return errors;
}

async function run(args: readonly string[]): Promise<void> {
  const { filter, options } = parseCLI(['vitest', 'run', ...args]);
  Object.assign(process.env, { TEST: 'true', VITEST: 'true', NODE_ENV: process.env['NODE_ENV'] ?? 'test' });
  const vitest = await createVitest({
    ...options,
    watch: false,
    reporters: options.reporters ?? ['default', earlyErrors],
  });
  const unhandledErrors =
    args.length === 0 ? await runAll(vitest) : (await vitest.start(filter)).unhandledErrors;
  let unhandled = unhandledErrors as UnhandledError[];
  const errorsIn = ({ moduleId }: TestModule): readonly UnhandledError[] =>
    unhandled.filter(({ VITEST_TEST_PATH: path }) => path === moduleId);
  const hasFailed = (module: TestModule): boolean =>
    !['passed', 'skipped'].includes(module.state()) || errorsIn(module).length > 0;

  const slowest = slowestFiles(vitest.state.getTestModules());
  const unsteady: string[] = [];
  const failed = vitest.state.getTestModules().filter(hasFailed);
  for (const module of failed.length > MOST_REPEATED ? [] : failed) {
    const error = firstError(module, errorsIn(module));
    console.log(`\nonce more, alone: ${module.relativeModuleId}`);
    const again = await vitest.runTestSpecifications([module.toTestSpecification()]);
    const repeated = again.unhandledErrors as UnhandledError[];
    unhandled = [...unhandled.filter((other) => !errorsIn(module).includes(other)), ...repeated];
    const isSame = ({ moduleId, project }: TestModule): boolean =>
      moduleId === module.moduleId && project === module.project;
    if (!again.testModules.filter(isSame).some(hasFailed)) {
      unsteady.push(`unsteady: ${module.relativeModuleId}: ${error}`);
    }
  }

  const modules = vitest.state.getTestModules();
  const totals = totalsOf(modules, unhandled);
  for (const line of [...slowest, ...unsteady.toSorted()]) console.log(line);
  if (unsteady.length > MOST_UNSTEADY) {
    console.log(`more than ${MOST_UNSTEADY} unsteady files count as one failure`);
    totals.failed += 1;
  }
  printTotals(modules, totals);
  process.exitCode = totals.failed === 0 ? 0 : 1;
  // Sets the exit code, too, if something cannot be ended.
  await vitest.exit();
}

/** npm passes signals on, but cannot when it is killed. */
function endWithNpm(): void {
  if (process.env['npm_lifecycle_event'] !== 'test') return;
  const npm = process.ppid;
  setInterval(() => {
    if (process.ppid !== npm) process.exit(1);
  }, 1_000).unref();
}

endWithNpm();
endChildrenWithThisProcess();
try {
  await run(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof TestsNotFoundError)) throw error;
  console.error(error.message);
  process.exit(1);
}
