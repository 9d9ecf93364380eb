import { findingsOf, likeness, percentOf, trafficSummary } from '@haptic/migrate/findings';
import {
  gravestFirst,
  MEANINGS,
  nameOf,
  partsOf,
  verdictOf,
  VERDICTS,
  type Item,
  type ObjectReport,
  type Report,
  type Verdict,
} from '@haptic/migrate/report';
import type { Style, Tone } from '../terminal.ts';

const TONES: Readonly<Record<Verdict, Tone>> = {
  equal: 'good',
  differs: 'warn',
  incomplete: 'bad',
  blocked: 'bad',
};
const MOST_GROUPS = 30;
const INDENT = ' '.repeat(14);

/** Removes control characters, so that text from objects cannot send escape sequences to the terminal. */
const plain = (text: string): string => text.replaceAll(/[\p{Cc}\p{Cf}]+/gu, ' ').trim();

/** What needs a decision, each thing once. @param isVerbose Lists every item of every object instead. */
export function reportText(report: Report, style: Style, isVerbose = false): string {
  const { ingresses, skipped, notes, summary } = report;
  const objects = isVerbose
    ? [
        ...partsOf(report).map((one) => objectLines(one.kind, one, style)),
        ...ingresses.map((one) => objectLines('Ingress', one, style)),
        featureLines(report, style),
      ]
    : [installationLines(report, style), findingLines(report, style)];
  const parts = [
    notes.map(plain),
    ...objects,
    requestLines(report, style),
    trafficLines(report, style),
    [
      ...byReason(
        'Not read',
        report.unread.filter(({ matters }) => matters || isVerbose).map(({ file, reason }) => [file, reason]),
      ),
      ...(isVerbose
        ? []
        : byReason(
            'Not read',
            report.unread
              .filter(({ matters }) => !matters)
              .map(({ file }) => [
                file,
                'templates and values of other charts, and the like; --verbose lists them',
              ]),
          )),
      ...byReason(
        'Skipped',
        skipped.map((one) => [nameOf(one), one.reason]),
      ),
    ],
    [
      style('strong', `${ingresses.length} ${ingresses.length === 1 ? 'Ingress' : 'Ingresses'}`),
      ...VERDICTS.map(
        (verdict) =>
          `${String(summary[verdict]).padStart(6)} ${style(TONES[verdict], verdict.padEnd(11))}${MEANINGS[verdict]}`,
      ),
    ],
  ];
  return parts
    .map((lines) => lines.join('\n'))
    .filter(Boolean)
    .join('\n\n');
}

/** The first names of a list, and how many follow. */
function some(names: readonly string[]): string {
  return plain(names.slice(0, 3).join(', ')) + (names.length > 3 ? ` and ${names.length - 3} more` : '');
}

function byReason(title: string, entries: readonly (readonly [name: string, reason: string])[]): string[] {
  return [...Map.groupBy(entries, ([, reason]) => likeness(reason))].map(
    ([, group]) => `${title}: ${some(group.map(([name]) => name))}: ${plain(group[0]![1])}`,
  );
}

const shortened = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length - 1)}…` : text;

function installationLines(report: Report, style: Style): string[] {
  const items = gravestFirst(
    partsOf(report).flatMap(({ kind, items }) => items.map((item) => ({ ...item, of: kind }))),
  );
  if (items.length === 0) return [];
  const open = [
    ...Map.groupBy(
      items.filter(({ verdict }) => verdict !== 'equal'),
      ({ verdict, message }) => verdict + message,
    ).values(),
  ];
  const carried = items.filter(({ verdict }) => verdict === 'equal').length;
  return [
    style(
      'strong',
      `The installation: ${carried} of ${items.length} settings are carried over or not needed`,
    ),
    ...open.flatMap((group) => {
      const { verdict, of, name, value, message } = group[0]!;
      const what =
        group.length > 1
          ? some(group.map((item) => item.name))
          : shortened(plain(`${name}${value && `: ${value}`}`), 90);
      return [`  ${style(TONES[verdict], verdict.padEnd(12))}${what} (${of})`, INDENT + plain(message)];
    }),
  ];
}

function findingLines(report: Report, style: Style): string[] {
  const findings = findingsOf(report);
  if (findings.length === 0) return [];
  return [
    style('strong', 'Ingresses'),
    ...findings.flatMap(({ verdict, subject, message, ingresses }) => [
      `  ${style(TONES[verdict], verdict.padEnd(12))}${ingresses.length} × ${shortened(plain(subject), 110)}`,
      INDENT + plain(message),
      INDENT + style('quiet', some(ingresses)),
    ]),
  ];
}

function trafficLines({ traffic }: Report, style: Style): string[] {
  if (traffic === undefined) return [];
  return [
    style('strong', `Access log: ${trafficSummary(traffic)}`),
    ...traffic.groups
      .slice(0, MOST_GROUPS)
      .flatMap(({ verdict, kind, host, before, after, requests, share, example }) => [
        `  ${style(TONES[verdict], verdict.padEnd(12))}${requests} (${percentOf(share)}) another ${kind}${host && ` on ${plain(host)}`}`,
        `${INDENT}before ${plain(before)}, with HAPTIC ${plain(after)}; such as ${plain(example)}`,
      ]),
    ...(traffic.groups.length > MOST_GROUPS
      ? [`  and ${traffic.groups.length - MOST_GROUPS} more groups, which --output json and html have`]
      : []),
  ];
}

function objectLines(kind: string, object: ObjectReport, style: Style): string[] {
  const { controller, verdict, items } = object;
  const title = style('strong', `${kind} ${plain(nameOf(object))}`);
  return [
    `${title} (${controller}): ${style(TONES[verdict], verdict)}`,
    ...items.flatMap((item) => itemLines(item, style)),
  ];
}

function itemLines({ name, value, kind, verdict, message, spelling, lines }: Item, style: Style): string[] {
  const details = (lines ?? []).map(
    (one) =>
      `line ${one.line}, ${style(TONES[verdictOf(one)], one.kind)}: ${plain(one.text)}${one.message && ` (${plain(one.message)})`}`,
  );
  if (message !== '' && (!lines || kind === 'invalid')) details.push(plain(message));
  for (const [own, text] of Object.entries(spelling)) {
    const written = text.includes('\n')
      ? [`→ ${own}: |`, ...text.split('\n').map((line) => `    ${plain(line)}`)]
      : [`→ ${own}: ${plain(text)}`];
    details.push(...written.map((line) => style('quiet', line)));
  }
  const shown = lines || value === '' ? '' : `: ${plain(value)}`;
  return [
    `  ${style(TONES[verdict], kind.padEnd(12))}${plain(name)}${shown}`,
    ...details.map((line) => INDENT + line),
  ];
}

function featureLines({ features }: Report, style: Style): string[] {
  const row = (name: string, cells: readonly (string | number)[]): string =>
    name.padEnd(30) + cells.map((cell) => String(cell || '-').padStart(11)).join('');
  if (features.length === 0) return [];
  return [
    style('strong', row('Ingresses by feature', VERDICTS)),
    ...features.map((one) =>
      row(
        `  ${plain(one.feature)}`,
        VERDICTS.map((verdict) => one[verdict]),
      ),
    ),
  ];
}

function requestLines({ requests, to }: Report, style: Style): string[] {
  if (requests.length === 0) return [];
  const other = requests.filter(({ outcome }) => outcome !== 'same');
  // Examples of the differences stand with their Ingresses.
  if (to === 'gateway')
    return [
      style(
        'strong',
        `Requests: ${requests.length - other.length} of ${requests.length} get the same answer from the Ingresses and from the Gateway`,
      ),
    ];
  return [
    style(
      'strong',
      `Sample requests: ${requests.length - other.length} of ${requests.length} get the answer of the old controller`,
    ),
    ...other.flatMap(({ outcome, id, request, expected, answer, notes }) => [
      `  ${outcome === 'ours' ? style('warn', 'on purpose  ') : style('bad', 'unexpected  ')}${id}: ${request}`,
      `${INDENT}before ${expected}, with HAPTIC ${answer} (${notes.join('; ')})`,
    ]),
  ];
}
