/** Checks PCRE syntax with JavaScript's RegExp, after replacing PCRE-only constructs by similar ones. */
export function isWellFormedRegex(text: string): boolean {
  if (/^[\w/.-]*$/.test(text)) return true;
  const similar = text.replace(/\(\?-?[imsx]+\)|(?<=[*+?}])\+|(?<=\(\?)P(?=<)/g, '').replaceAll('(?>', '(?:');
  try {
    RegExp(similar);
    return true;
  } catch {
    return false;
  }
}
