import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { parse } from 'yaml';
import { supportedVersions } from '../../tools/haproxy/versions.ts';

const DOCS = join(import.meta.dirname, '../../docs');
export const PAGE = join(DOCS, 'reference/gateway.md');
const PROFILES = ['HTTP', 'GRPC', 'TLS', 'TCP', 'UDP'];

interface Result {
  readonly statistics: { readonly Passed: number };
  readonly failedTests?: readonly string[];
  readonly skippedTests?: readonly string[];
}

interface Report {
  readonly profiles: readonly { readonly name: string; readonly core: Result; readonly extended: Result }[];
}

const link = (haproxy: string): string => `conformance/haproxy-${haproxy}.yaml`;
export const reportFile = (haproxy: string): string => join(DOCS, link(haproxy));

async function rowOf(haproxy: string): Promise<readonly string[]> {
  const { profiles } = parse(await readFile(reportFile(haproxy), 'utf8')) as Report;
  const passed = PROFILES.map((wanted) => {
    const { core, extended } = profiles.find(({ name }) => name === `GATEWAY-${wanted}`)!;
    return `${core.statistics.Passed} + ${extended.statistics.Passed}`;
  });
  const results = profiles.flatMap(({ core, extended }) => [core, extended]);
  const named = (list: 'failedTests' | 'skippedTests'): string =>
    [...new Set(results.flatMap((result) => result[list] ?? []))].join(', ') || '0';
  return [`[${haproxy}](../${link(haproxy)})`, ...passed, named('failedTests'), named('skippedTests')];
}

/** docs/reference/gateway.md with the table of the stored reports. */
export async function pageWithReports(): Promise<string> {
  const head = ['HAProxy', ...PROFILES, 'failed', 'skipped'];
  const rows = await Promise.all(
    supportedVersions
      .toReversed()
      .filter((version) => existsSync(reportFile(version)))
      .map(rowOf),
  );
  const table = [head, head.map(() => '-'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  const text = (await readFile(PAGE, 'utf8')).replace(
    /(<!-- reports: .* -->)[^]*(<!-- end of reports -->)/,
    `$1\n\n${table}\n\n$2`,
  );
  return format(text, { ...(await resolveConfig(PAGE)), filepath: PAGE });
}

export async function updatePage(): Promise<void> {
  await writeFile(PAGE, await pageWithReports());
}
