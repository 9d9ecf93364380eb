import {
  gravestFirst,
  nameOf,
  verdictOf,
  type Item,
  type Report,
  type Traffic,
  type Verdict,
} from './report.ts';

/** One thing to decide, and the Ingresses that have it. */
export interface Finding {
  readonly verdict: Verdict;
  /** The annotation, with the directive of a snippet. */
  readonly subject: string;
  /** That of its first Ingress. */
  readonly message: string;
  readonly ingresses: readonly string[];
}

/** A message without its names and values, so that messages with one cause are equal. */
export function likeness(message: string): string {
  return message.replaceAll(/"[^"]*"|\S*[/\d]\S*|\S+[.-]\S+/g, '');
}

/** The items that are not `equal`, each cause once; the gravest first, then the commonest. */
export function findingsOf({ ingresses }: Report): Finding[] {
  const all = ingresses.flatMap((ingress) =>
    ingress.items.flatMap(causesOf).map((cause) => ({ ...cause, ingress: nameOf(ingress) })),
  );
  const groups = Map.groupBy(all, ({ verdict, subject, message }) =>
    [verdict, subject, likeness(message)].join('\n'),
  );
  const findings = [...groups.values()].map((group) => {
    const { verdict, subject, message } = group[0]!;
    return { verdict, subject, message, ingresses: [...new Set(group.map(({ ingress }) => ingress))] };
  });
  return gravestFirst(findings.toSorted((a, b) => b.ingresses.length - a.ingresses.length));
}

function causesOf({ name, verdict, message, kind, lines = [] }: Item): Omit<Finding, 'ingresses'>[] {
  if (verdict === 'equal') return [];
  const subject = name.replace(/ \(Service .*/, '');
  const ofLines = lines
    .filter((line) => verdictOf(line) !== 'equal' && !line.message.startsWith('belongs to'))
    .map((line) => ({
      verdict: verdictOf(line),
      subject: `${subject}: ${line.text.split(/[\s;(]/)[0]}`,
      message: line.message,
    }));
  const isExplained = kind !== 'invalid' && ofLines.some((line) => line.verdict === verdict);
  return isExplained ? ofLines : [{ verdict, subject, message }];
}

export function percentOf(share: number): string {
  return `${share > 0 && share < 0.0001 ? '< 0.01' : (100 * share).toFixed(2)} %`;
}

export function trafficSummary({ requests, same, unknown, otherLines }: Traffic): string {
  return [
    `${same} of ${requests} requests (${percentOf(same / requests)}) get the same Service, path and status`,
    ...(unknown > 0 ? [`for ${unknown} the log tells too little`] : []),
    ...(otherLines > 0 ? [`${otherLines} other lines were left out`] : []),
  ].join('; ');
}
