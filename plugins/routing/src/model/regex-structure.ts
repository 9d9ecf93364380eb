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

/** A regex that matches everything starting with the literal prefix of an invalid regex. */
export function widenedRegex(text: string): string {
  return `${/^[^(]*\|/.test(text) ? '' : (/^\^?(?:[\w/~-]|\.(?=\w)){0,500}(?![*?{])/.exec(text)?.[0] ?? '')}.*`;
}
