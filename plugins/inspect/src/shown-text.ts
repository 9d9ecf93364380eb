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
/** Minimum length of a Secret's word to redact. Shorter ones would match unrelated text. */
const SHORTEST_WORD = 8;
const OF_FEATURES = [filePath('map', 'features'), filePath('map', 'fast-features')];
const decoder = new TextDecoder();

/**
 * Whether a file may be printed: only haproxy.cfg, maps and crt-lists that are not marked as secret. Other files may hold secrets without
 * that mark, and so may the maps of features, e.g. tokens.
 */
export function isShown({ path, kind, secret }: FileEntry): boolean {
  return secret !== true && !OF_FEATURES.includes(path) && ['config', 'map', 'crt-list'].includes(kind);
}

/** The text of a printable file, with the lines of secret sections masked. Callers must still apply `redactor` before printing. */
export function shownText({ rendered }: Served, path: string): string {
  if (path !== MAIN_CONFIG) return decoder.decode(rendered.files.read(path));
  return Array.from(mainSections(rendered), ({ section, bytes }) => {
    const text = decoder.decode(bytes);
    return section.secret === true ? text.replaceAll(/[^\n]+/g, HIDDEN) : text;
  }).join('');
}

/** Removes values of Secrets from a line, for templates that print them without marking the place as secret. */
export function redactor(...views: readonly StoreView[]): (line: string) => string {
  const words = new Set(views.flatMap(secretWords));
  // Secret values are indexed by their first characters, so that the cost of a line does not grow with the number of Secrets.
  const lengths = new Map<string, Set<number>>();
  for (const word of words) {
    const start = word.slice(0, SHORTEST_WORD);
    lengths.set(start, (lengths.get(start) ?? new Set<number>()).add(word.length));
  }
  return (line) => {
    let shown = '';
    for (let at = 0, hiddenUntil = 0; at < line.length; at += 1) {
      const wasHidden = at < hiddenUntil;
      for (const length of lengths.get(line.slice(at, at + SHORTEST_WORD)) ?? []) {
        if (at + length <= line.length && words.has(line.slice(at, at + length)))
          hiddenUntil = Math.max(hiddenUntil, at + length);
      }
      if (!wasHidden) shown += at < hiddenUntil ? HIDDEN : line[at];
    }
    return redactText(shown);
  };
}

/** The strings to redact, from the values of all watched Secrets. PEM values are left out: `redactText` recognises them by their form. */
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
