import { describeRef, type Finding, type Verdict } from '@haptic/core/contract';
import type { Style } from './terminal.ts';

/** The findings of all validators: message, place, and the snippet and objects that the line comes from. */
export function describeVerdict(verdict: Verdict | undefined, style: Style): string[] {
  if (verdict === undefined) return ['no validator was asked'];
  const head = verdict.kind === 'interrupted' ? [`${style('bad', 'no verdict:')} ${verdict.reason}`] : [];
  return [...head, ...verdict.findings.map((finding) => describeFinding(finding, style))];
}

function describeFinding(
  { judge, severity, path, line, message, provenance }: Finding,
  style: Style,
): string {
  const label = style(severity === 'error' ? 'bad' : 'warn', `${severity}:`);
  const place = path === undefined ? '' : ` ${path}${line === undefined ? '' : `:${line}`}:`;
  const from =
    provenance === undefined
      ? []
      : [
          `  from the snippet "${provenance.snippet}" (${provenance.source}), line ${provenance.line}`,
          ...provenance.objects.map((object) => `  for ${describeRef(object)}`),
        ];
  return [`${label} ${judge}:${place} ${message}`, ...from].join('\n');
}
