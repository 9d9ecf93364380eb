import {
  MEANINGS,
  nameOf,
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
const INDENT = ' '.repeat(14);

/** Removes control characters, so that text from objects cannot send escape sequences to the terminal. */
const plain = (text: string): string => text.replaceAll(/[\p{Cc}\p{Cf}]+/gu, ' ').trim();

export function reportText(report: Report, style: Style): string {
  const { ingresses, configMaps, skipped, notes, summary } = report;
  const parts = [
    ...ingresses.map((one) => objectLines('Ingress', one, style)),
    ...configMaps.map((one) => objectLines('ConfigMap', one, style)),
    featureLines(report, style),
    requestLines(report, style),
    [...skipped.map((one) => `Skipped ${nameOf(one)}: ${one.reason}`), ...notes].map(plain),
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
