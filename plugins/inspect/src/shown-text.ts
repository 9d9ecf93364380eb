import {
  filePath,
  isJsonObject,
  MAIN_CONFIG,
  mainSections,
  redactText,
  type FileEntry,
  type StoreView,
} from '@haptic/core/contract';
import type { Served } from './served.ts';

export const HIDDEN = '[secret]';
/** Shorter words of Secrets occur in any text by chance. */
const SHORTEST_WORD = 8;
const decoder = new TextDecoder();

/** Other files cannot be marked as secret, so any of them may be. Features hold values of headers, such as tokens. */
export function isShown({ path, kind, secret }: FileEntry): boolean {
  return (
    secret !== true && path !== filePath('map', 'features') && ['config', 'map', 'crt-list'].includes(kind)
  );
}

/** The text of a file that `isShown`, with each line of a secret section replaced. Lines to print must pass `redactor` too. */
export function shownText({ rendered }: Served, path: string): string {
  if (path !== MAIN_CONFIG) return decoder.decode(rendered.files.read(path));
  return Array.from(mainSections(rendered), ({ section, bytes }) => {
    const text = decoder.decode(bytes);
    return section.secret === true ? text.replaceAll(/[^\n]+/g, HIDDEN) : text;
  }).join('');
}

/** Removes values of Secrets from a line, for templates that print them without marking the place as secret. */
export function redactor(...views: readonly StoreView[]): (line: string) => string {
  const words = [...new Set(views.flatMap(secretWords))].sort((a, b) => b.length - a.length);
  return (line) => redactText(words.reduce((text, word) => text.replaceAll(word, HIDDEN), line));
}

/** Leaves out PEM text, which `redactText` recognises. */
function secretWords(view: StoreView): readonly string[] {
  return view.watches
    .flatMap((name) => view.watch(name).list())
    .flatMap(({ kind, data }) => (kind === 'Secret' && isJsonObject(data) ? Object.values(data) : []))
    .flatMap((value) =>
      typeof value !== 'string' || value.startsWith('LS0tLS1CRUdJTi') ? [] : spellings(value),
    )
    .filter((word) => word.length >= SHORTEST_WORD);
}

function spellings(base64: string): readonly string[] {
  const text = Buffer.from(base64, 'base64').toString();
  return [base64, text.trim(), ...text.split(/[\s:,;]+/)];
}
