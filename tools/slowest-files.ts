import type { TestModule } from 'vitest/node';

const SHOWN = 30;

/** The slowest test files with their seconds, including the time to load them. */
export function slowestFiles(modules: readonly TestModule[]): readonly string[] {
  const files = modules.map((module) => {
    const { collectDuration, duration } = module.diagnostic();
    return { path: module.relativeModuleId, seconds: (collectDuration + duration) / 1000 };
  });
  const sum = files.reduce((all, { seconds }) => all + seconds, 0);
  const slowest = files.toSorted((a, b) => b.seconds - a.seconds).slice(0, SHOWN);
  return [
    `the slowest of ${files.length} files, which took ${Math.round(sum)} s together:`,
    ...slowest.map(({ path, seconds }) => `${seconds.toFixed(0).padStart(6)} s  ${path}`),
  ];
}
