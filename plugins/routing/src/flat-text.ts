/** Concatenates texts that are kept for each route. `+` and template literals make a tree of parts, which takes more memory. */
export function flatText(...parts: readonly (string | number)[]): string {
  return parts.join('');
}
