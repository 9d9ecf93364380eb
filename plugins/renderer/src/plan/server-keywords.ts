/**
 * Keywords that `add server` accepts, with their number of arguments. A server with any other keyword needs a reload. `disabled`
 * and `weight` are missing because runtime operations set state and weight from the server itself. Agent checks are missing
 * because HAProxy would not start them.
 */
const addable: Readonly<Record<string, number>> = {
  addr: 1,
  alpn: 1,
  backup: 0,
  'ca-file': 1,
  check: 0,
  'check-alpn': 1,
  'check-sni': 1,
  'check-ssl': 0,
  ciphers: 1,
  ciphersuites: 1,
  'crl-file': 1,
  cookie: 1,
  crt: 1,
  downinter: 1,
  'error-limit': 1,
  fall: 1,
  fastinter: 1,
  'hash-key': 1,
  'init-state': 1,
  inter: 1,
  maxconn: 1,
  maxqueue: 1,
  minconn: 1,
  'no-check-sni-auto': 0,
  'no-sni-auto': 0,
  observe: 1,
  'on-error': 1,
  'on-marked-down': 1,
  'pool-max-conn': 1,
  port: 1,
  proto: 1,
  rise: 1,
  'send-proxy': 0,
  'send-proxy-v2': 0,
  'send-proxy-v2-ssl': 0,
  'send-proxy-v2-ssl-cn': 0,
  shard: 1,
  slowstart: 1,
  sni: 1,
  source: 1,
  ssl: 0,
  'ssl-max-ver': 1,
  'ssl-min-ver': 1,
  verify: 1,
  verifyhost: 1,
};

/**
 * Matches files that a worker always has loaded: built-in ones such as `@system-ca`, and those named `preloaded-…`, which the library
 * `features-backends.yaml` makes HAProxy load at start through a dummy backend.
 */
const PRELOADED = /^@|\/preloaded-/;

/** Why a server with these keywords cannot be added at run time; undefined if it can. */
export function whyNotAddable(keywords: readonly string[]): string | undefined {
  for (let at = 0; at < keywords.length;) {
    const word = keywords[at]!;
    if (!Object.hasOwn(addable, word)) return `server keyword "${word}" is not known to be taken at run time`;
    if (
      (word === 'ca-file' || word === 'crl-file' || word === 'crt') &&
      !PRELOADED.test(keywords[at + 1] ?? '')
    ) {
      return `server keyword "${word}": only files that were loaded at start are found at run time`;
    }
    at += 1 + addable[word]!;
  }
  if (keywords.includes('ssl') && !keywords.includes('verify')) {
    return 'server keyword "ssl" needs "verify" beside it';
  }
  return undefined;
}

/** Whether a server's extra keywords set its weight or state. They come last in the `server` line, and so override these two fields. */
export function setByKeywords(keywords: readonly string[]): {
  readonly weight: boolean;
  readonly state: boolean;
} {
  return {
    weight: keywords.includes('weight'),
    state: keywords.includes('disabled') || keywords.includes('enabled'),
  };
}

/** Whether the keywords contain `check` as a keyword, not as an argument. Expects keywords that can be added at run time. */
export function hasHealthChecks(keywords: readonly string[]): boolean {
  for (let at = 0; at < keywords.length; at += 1 + (addable[keywords[at]!] ?? 0)) {
    if (keywords[at] === 'check') return true;
  }
  return false;
}
