import type { KubeObject, StoreView } from '@haptic/core/contract';
import { decodeBase64 } from './pem.ts';

/** From this length on, a quoted text in a message is redacted if a Secret's value contains it. Shorter texts match by chance. */
const SHORTEST_QUOTE = 4;
/** A Secret's value, or a word of it, is redacted anywhere in a message from this length on. Shorter words occur in any message. */
const SHORTEST_WORD = 6;
const HIDDEN = '"[secret]"';
const QUOTED = /"(?:[^"\\]|\\.)*"/g;
/** Stands for the expression's source text in a message. It is not redacted, since templates are not secret. */
const EXPRESSION = '"{}"';

function secretsOf(view: StoreView): readonly KubeObject[] {
  return view.watches.flatMap((name) => {
    const watch = view.watch(name);
    return [...(watch.peek?.() ?? watch.list()), ...watch.unavailable()].filter(
      ({ kind }) => kind === 'Secret',
    );
  });
}

function decoded(base64: string): readonly string[] {
  try {
    return [decodeBase64(base64)];
  } catch {
    return [];
  }
}

/** All values of Secrets in the view, encoded and decoded. */
function valuesOf(view: StoreView): readonly string[] {
  return secretsOf(view).flatMap(({ data, stringData }) => [
    ...textsOf(data).flatMap((text) => [text, ...decoded(text)]),
    ...textsOf(stringData),
  ]);
}

function textsOf(data: unknown): readonly string[] {
  if (typeof data !== 'object' || data === null) return [];
  return Object.values(data).filter((value) => typeof value === 'string');
}

/** Extracts the text from a quotation in a message, which may be truncated. */
function unquoted(quoted: string): string {
  try {
    return (JSON.parse(quoted) as string).replace(/…$/, '');
  } catch {
    return quoted.slice(1, -1);
  }
}

/**
 * Removes values of Secrets from an error message, because messages are logged and published.
 *
 * @param isSecret True if the error is in a section or backend marked `secret`. Then every quoted value is removed.
 */
export function withoutSecretValues(message: string, view: StoreView, isSecret: boolean): string {
  const values = valuesOf(view);
  const words = [...values, ...values.flatMap((value) => value.split(/[\s:,;]+/))].filter(
    (word) => word.length >= SHORTEST_WORD,
  );
  const shows = (text: string): boolean =>
    words.some((word) => text.includes(word)) ||
    (text.length >= SHORTEST_QUOTE && values.some((value) => value.includes(text)));
  let hidden = message.replaceAll(QUOTED, (quoted) =>
    quoted !== EXPRESSION && (isSecret || shows(unquoted(quoted))) ? HIDDEN : quoted,
  );
  for (const word of words) hidden = hidden.replaceAll(word, '[secret]');
  return hidden;
}
