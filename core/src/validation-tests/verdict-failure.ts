import type { Finding, Verdict } from '../contract/finding.ts';
import type { Rendered } from '../contract/render-plan.ts';
import { showLine } from './excerpts.ts';
import { shownLines } from './secrets.ts';

/** The errors of a verdict with the lines that they refer to. */
export function verdictFailure(verdict: Verdict, rendered: Rendered): string | undefined {
  if (verdict.kind === 'passed') return undefined;
  const result = verdict.kind === 'refused' ? 'it was refused' : `there is no verdict: ${verdict.reason}`;
  return [result, ...errorsOf(verdict, rendered)].join('\n');
}

export function errorsOf({ findings }: Verdict, rendered: Rendered): readonly string[] {
  return findings
    .filter(({ severity }) => severity === 'error')
    .flatMap((finding) => errorLines(finding, rendered));
}

export function isRefusedByHaproxy({ kind, findings }: Verdict): boolean {
  return (
    kind === 'refused' && findings.some(({ phase, severity }) => phase === 'haproxy' && severity === 'error')
  );
}

/** Shows the line, because the files of a test are not on disk. */
function errorLines({ judge, path, line, message }: Finding, rendered: Rendered): readonly string[] {
  if (path === undefined) return [`${judge}: ${message}`];
  if (line === undefined) return [`${judge}: ${path}: ${message}`];
  const lines = shownLines(rendered, path);
  const heading = `${judge}: ${path}:${line}: ${message}`;
  return lines === undefined || line > lines.length ? [heading] : [heading, showLine(lines, line - 1)];
}
