// The readings of a path, as readings.lua makes them. Tests compare the answers of both.

const MOST_READINGS = 64;
const MOST_BYTES = 128 * 1024;

/** Mirrors the ACL `ambiguous-path` of the base library: paths that applications may read in several ways. */
export const PATTERN = /[;\\]|%(?:00|2[35DEF]|3[\dBF]|4[1-9A-F]|5[\dACF]|6[1-9A-F]|7[\dAE]|(?![\dA-F]{2}))/i;

/** The paths that the mode `refuse` refuses, once they are normalised. */
export const REFUSED = /[;\\]|%(?:00|2[DEF]|3\d|4[1-9A-F]|5[\dACF]|6[1-9A-F]|7[\dAE]|(?![\dA-F]{2}))/;

type Step = (path: string) => string;
const UNRESERVED = /[\w.~-]/;
const character = (escape: string): string => String.fromCharCode(Number.parseInt(escape.slice(1), 16));
const upperEscapes: Step = (path) => path.replace(/%[\da-f]{2}/gi, (escape) => escape.toUpperCase());
const withoutParameters: Step = (path) => path.replace(/;[^/]*/g, '');
const decodedAgain: Step = (path) =>
  upperEscapes(
    path
      .replace(/%[\dA-F]{2}/g, (escape) => (UNRESERVED.test(character(escape)) ? character(escape) : escape))
      .replaceAll('%25', '%'),
  );
const SEPARATORS: readonly Step[] = [
  withoutParameters,
  (path) => path.replaceAll('\\', '/'),
  (path) => path.replaceAll('%2F', '/'),
  (path) => path.replaceAll('%5C', '/'),
  withoutParameters,
  (path) => withoutParameters(path.replaceAll('%3B', ';')),
  (path) => path.replace(/;.*/s, ''),
  (path) => path.replace(/%00.*/s, ''),
  (path) => path.replace(/%(?:3F|23).*/s, ''),
];

/** Every way to read a path that a server gets, spelled as the keys of the maps are. Undefined if there are too many. */
export function readingsOf(sent: string): readonly string[] | undefined {
  const forms = new Set([upperEscapes(sent)]);
  for (const step of [...SEPARATORS, decodedAgain, ...SEPARATORS]) {
    for (const form of Array.from(forms)) forms.add(step(form));
    if (forms.size > MOST_READINGS || forms.size * sent.length > MOST_BYTES) return undefined;
  }
  return [...new Set([...forms].flatMap((form) => [spelled(form, true), spelled(form, false)]))];
}

function spelled(path: string, decodesUnreserved: boolean): string {
  return path
    .replace(/%(?:[\dA-F]{2})?/g, (escape) => {
      if (escape === '%') return '%25';
      const own = character(escape);
      return (UNRESERVED.test(own) ? decodesUnreserved : /(?![/?#%])[!-~]/.test(own)) ? own : escape;
    })
    .replace(/\/\.(?=\/|$)/g, '/')
    .replace(/\/{2,}/g, '/');
}
