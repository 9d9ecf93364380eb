import {
  didYouMean,
  filePath,
  MAIN_CONFIG,
  Refused,
  type FileEntry,
  type Provenance,
} from '@haptic/core/contract';
import type { Served } from './served.ts';
import { HIDDEN, isShown, redactor, shownText } from './shown-text.ts';
import { counted } from './wording.ts';

const MOST_LINES = 20;
const MOST_OBJECTS = 20;

export interface TemplatePlace {
  readonly snippet: string;
  readonly line: number;
  /** `library base`, `config haptic`. */
  readonly source: string;
  /** File and line, if the source is a file. */
  readonly position?: string;
  readonly text?: string;
}

export interface ExplainedLine {
  readonly file: string;
  readonly line: number;
  readonly text: string;
  /** The template that wrote the line; absent if the renderer generated it. */
  readonly template?: TemplatePlace;
  readonly objects: readonly string[];
}

export interface Explanation {
  readonly lines: readonly ExplainedLine[];
  /** The number of further lines that match. */
  readonly more: number;
}

interface Found {
  readonly file: FileEntry;
  readonly line: number;
  readonly text: string;
}

/** Explains the origin of `FILE:LINE`, `MAP:KEY`, or `map:KEY` in any map. Without an exact key, substrings match. */
export function explain(served: Served, place: string): Explanation {
  const [, name, part] = /^\[?([^:]+):(.+)$/s.exec(place.replace(/^\[(.*)\]$/, '$1')) ?? [];
  if (name === undefined || part === undefined) {
    throw new Refused(`expected FILE:LINE or map:KEY, such as ${MAIN_CONFIG}:42 or map:shop.example`);
  }
  const redact = redactor(served.input.view);
  const isMap = name === 'map' || served.map(name) !== undefined;
  const found = isMap ? byKey(served, name, part, redact) : [byLine(served, name, part)];
  const lines = found.slice(0, MOST_LINES).map(({ file, line, text }): ExplainedLine => {
    const from = served.rendered.locate(file.path, line);
    const { objects = [] } = from ?? {};
    const more = objects.length > MOST_OBJECTS ? [counted(objects.length - MOST_OBJECTS, 'more object')] : [];
    return {
      file: file.path,
      line,
      text: redact(text),
      ...(from && { template: templatePlace(served, from, text !== HIDDEN) }),
      objects: [...objects.slice(0, MOST_OBJECTS).map((object) => served.describe(object)), ...more],
    };
  });
  return { lines, more: found.length - lines.length };
}

function byLine(served: Served, name: string, part: string): Found {
  const { files } = served.plan;
  // Match by suffix, since a path copied from a HAProxy message includes the pod's base directory.
  const file = files.find(({ path }) => `/${name}`.endsWith(`/${path}`) || path.endsWith(`/${name}`));
  if (file === undefined) {
    const known = ['map', ...Object.keys(served.input.config.maps), ...files.map(({ path }) => path)];
    throw new Refused(`there is no file or map "${name}"${didYouMean(name, known)}`);
  }
  if (!/^[1-9]\d{0,8}$/.test(part))
    throw new Refused(`expected a line number after "${name}:"; for a key of a map write map:KEY`);
  const line = Number(part);
  if (!isShown(file)) return { file, line, text: HIDDEN };
  const lines = shownText(served, file.path).split('\n').slice(0, -1);
  if (line > lines.length) throw new Refused(`${file.path} has ${counted(lines.length, 'line')}`);
  return { file, line, text: lines[line - 1]! };
}

function byKey(
  { plan }: Served,
  name: string,
  wanted: string,
  redact: (text: string) => string,
): readonly Found[] {
  if (plan.maps[filePath('map', name)]?.secret === true)
    throw new Refused(`the map "${name}" is secret, with its keys`);
  const maps = Object.entries(plan.maps).filter(
    ([own, { secret }]) => !secret && (name === 'map' || own === filePath('map', name)),
  );
  const found = maps.flatMap(([own, { entries }]) => {
    const file = plan.files.find(({ path }) => path === own)!;
    return entries.flatMap(([key, value], index) =>
      // The search text must also occur in the redacted key, or repeated searches could reveal a secret letter by letter.
      key.includes(wanted) && redact(key).includes(wanted)
        ? { key, file, line: index + 1, text: `${key} ${isShown(file) ? value : HIDDEN}` }
        : [],
    );
  });
  if (found.length === 0)
    throw new Refused(`no key of ${name === 'map' ? 'any map' : `the map "${name}"`} contains "${wanted}"`);
  const exact = found.filter(({ key }) => key === wanted);
  return exact.length > 0 ? exact : found;
}

function templatePlace(
  { input: { config } }: Served,
  { snippet, source, line }: Provenance,
  withText: boolean,
): TemplatePlace {
  const content = snippet === 'haproxyConfig' ? config.haproxyConfig : config.templateSnippets[snippet];
  if (content === undefined) return { snippet, line, source };
  const { kind, position } = content.origin;
  const text = content.template.split('\n')[line - 1]?.trim();
  return {
    snippet,
    line,
    source: `${kind} ${source}`,
    ...(position && { position: `${position.file}:${position.line + line - 1}` }),
    ...(withText && text !== undefined && { text: redactor()(text) }),
  };
}
