import type { Callee, HeaderEdit, Text } from './model.ts';

// Pieces of the sentences of `explain`. They leave out the values of headers and of queries, which are often credentials.

/** The first items of a list, and the number of the others. */
export function some(items: readonly (string | number)[], most = 4): string {
  if (items.length === 0) return 'none';
  return items.slice(0, most).join(', ') + (items.length > most ? ` and ${items.length - most} more` : '');
}

/** A text with its variables as `{name}`. */
export function shown(text: Text): string {
  const parts = [text].flat().map((part) => {
    if (typeof part === 'string') return part;
    return `{${part.from}${'name' in part ? ` ${part.name}` : ''}${'index' in part ? ` ${part.index}` : ''}}`;
  });
  return parts.join('').replace(/\?.*=.*/s, '?…');
}

export function shownCallee(to: Callee): string {
  if ('url' in to) return shown(to.url);
  return `Service ${to.backend.namespace}/${to.backend.service}:${to.backend.port}`;
}

export function shownEdits(edits: readonly HeaderEdit[]): string {
  return some(edits.map(({ kind, name }) => `${kind}s ${name}`));
}

export function shownTime(milliseconds: number): string {
  return milliseconds % 1000 === 0 ? `${milliseconds / 1000} s` : `${milliseconds} ms`;
}
