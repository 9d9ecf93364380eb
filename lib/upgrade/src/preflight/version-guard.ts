import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readYaml, Refused } from '@haptic/core/contract';
import { shippedChart } from '@haptic/presets/shipped-chart';

const REMEDY =
  'use the image that belongs to the chart, or switch the hooks off: preRolloutValidation.enabled=false, crds.apply=false';

/** Flux adds the commit to the version of a chart, after a `+`. */
const withoutBuild = (version: string): string => version.split('+')[0]!;

/** Returns the version of the shipped chart. @throws Refused if another one is expected */
export async function checkChartVersion(expected: string | undefined): Promise<string> {
  const file = join(shippedChart, 'Chart.yaml');
  const { version } = readYaml(file, await readFile(file, 'utf8'))[0]!.value as { readonly version: string };
  if (expected === undefined || withoutBuild(expected) === withoutBuild(version)) return version;
  throw new Refused(`the release has chart ${expected}, but this program holds chart ${version}; ${REMEDY}`);
}

/** Detects a chart that was edited without a change of its version. @throws Refused */
export function checkRevisions(rendered: readonly string[], expected: string | undefined): void {
  if (expected === undefined || expected === rendered.join()) return;
  throw new Refused(
    `the release has the libraries ${expected}, but this program renders ${rendered.join()}; ${REMEDY}`,
  );
}
