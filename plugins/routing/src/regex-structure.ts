/** JavaScript checks the structure, after the constructs that only PCRE has are replaced by similar ones. */
export function isWellFormedRegex(text: string): boolean {
  const similar = text.replace(/\(\?-?[imsx]+\)|(?<=[*+?}])\+|(?<=\(\?)P(?=<)/g, '').replaceAll('(?>', '(?:');
  try {
    RegExp(similar);
    return true;
  } catch {
    return false;
  }
}
