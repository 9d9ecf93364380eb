/** Concatenates into one flat string, for long-lived texts. With `+` or a template literal, V8 keeps a tree of the parts: more memory. */
export function flatText(...parts: readonly (string | number)[]): string {
  return parts.join('');
}
