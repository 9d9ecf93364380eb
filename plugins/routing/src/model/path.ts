/** Maximum length of a rule's path in bytes. It becomes a map key, which must stay far below HAProxy's limit for a line. */
const longestPath = 4096;
const unreserved = /^[A-Za-z0-9._~-]$/;
/** Escapes of printable ASCII characters are decoded in map keys, except those of `delimiters`, which have a meaning in URLs. */
const printable = /^[!-~]$/;
const delimiters = '/?#%';

/** Why the path of a rule is invalid, or undefined. */
export function pathProblem(path: string): string | undefined {
  if (!path.startsWith('/')) return 'the path does not begin with "/"';
  if (/[\x00-\x1f\x7f]/.test(path)) return 'the path holds a control character';
  if (!path.isWellFormed()) return 'the path is not well-formed Unicode';
  if (Buffer.byteLength(path) > longestPath) return `the path is longer than ${longestPath} bytes`;
  return undefined;
}

/**
 * The normalised path: escaped letters, digits and `._~-` decoded, all other escapes in upper case, dot segments resolved, repeated
 * slashes merged, in this order.
 */
export function normalPath(path: string): string {
  return mergeSlashes(forwardedPath(path));
}

/** Like `normalPath`, but keeps repeated slashes. HAProxy's rules see the path in this form. */
export function forwardedPath(path: string): string {
  const decoded = sendable(path).replace(/%[0-9A-Fa-f]{2}/g, (escape) => {
    const character = decodeEscape(escape);
    return unreserved.test(character) ? character : escape.toUpperCase();
  });
  return withoutDotSegments(decoded);
}

/** The path that servers get: as it was sent, with dot segments resolved, also escaped ones. */
export function sentPath(path: string): string {
  return withoutDotSegments(sendable(path).replace(/(?<=\/)(?:\.|%2e){1,2}(?=\/|$)/gi, decodeURIComponent));
}

/** A request cannot hold a space, "?", "#" or non-ASCII character in its path other than escaped. */
function sendable(path: string): string {
  return path.replace(/[ ?#]|[^\x00-\x7f]/gu, encodeURIComponent);
}

/**
 * The path as the keys of `paths.map` spell it. Clients differ in which characters they escape (`/a|b` or `/a%7Cb`), so rules
 * and requests are compared with every printable character decoded. `txn.lookup` of the frontend has the same spelling.
 */
export function canonicalPath(path: string): string {
  return normalPath(path).replace(/%(?:[0-9A-Fa-f]{2})?/g, (escape) => {
    if (escape === '%') return '%25';
    const character = decodeEscape(escape);
    return printable.test(character) && !delimiters.includes(character) ? character : escape.toUpperCase();
  });
}

/** The number of segments of a rule's path. */
export function segmentCount(path: string): number {
  return canonicalPath(path)
    .split('/')
    .filter((segment) => segment !== '').length;
}

function decodeEscape(escape: string): string {
  return String.fromCharCode(Number.parseInt(escape.slice(1), 16));
}

function withoutDotSegments(path: string): string {
  const kept: string[] = [];
  const segments = path.slice(1).split('/');
  for (const [index, segment] of segments.entries()) {
    const dots = segment === '.' || segment === '..';
    if (segment === '..') kept.pop();
    if (!dots) kept.push(segment);
    else if (index === segments.length - 1) kept.push('');
  }
  return `/${kept.join('/')}`;
}

function mergeSlashes(path: string): string {
  return path.replace(/\/{2,}/g, '/');
}

/** The `paths.map` key of a prefix rule. `/cart` becomes `/cart/`, which serves `/cart` and `/cart/1`, but not `/carts`. */
export function prefixKey(canonical: string): string {
  return canonical.endsWith('/') ? canonical : `${canonical}/`;
}

/**
 * The `paths.map` key of an exact rule. The frontend appends `/?` to the request's path and looks up the longest matching prefix. Paths
 * contain no other `?`, so this key matches only the whole path.
 */
export function exactKey(canonical: string): string {
  return `${canonical}/?`;
}

/** The longest prefix key in `known` that is shorter than `key` and matches it; undefined if there is none. */
export function parentPrefix(key: string, known: { has(key: string): boolean }): string | undefined {
  // The key of a partial prefix may end anywhere.
  for (let end = key.length - 1; end > 0; end -= 1) {
    const candidate = key.slice(0, end);
    if (known.has(candidate)) return candidate;
  }
  return undefined;
}
