/**
 * The kinds of arguments of HAProxy's directives, for escaping. test/templates compares them with HAProxy. `format`: a
 * log-format, in which `%` begins an expression. `file`: the name of a file that HAProxy opens. `address`: an address
 * to listen on or connect to; `unix@…` and `/…` name files. `unknown`: not tested against HAProxy; a value with `%`
 * needs a filter in the template.
 */
export type Argument = 'plain' | 'format' | 'file' | 'address' | 'unknown';

export interface Directive {
  /** Positional arguments after the name of the directive. */
  readonly positional: readonly Argument[];
  /** The directive's optional keywords, each with the kinds of its arguments. */
  readonly keywords: Readonly<Record<string, readonly Argument[]>>;
}

function positional(...kinds: readonly Argument[]): Directive {
  return { positional: kinds, keywords: {} };
}

function keywords(table: Directive['keywords'], ...first: readonly Argument[]): Directive {
  return { positional: first, keywords: table };
}

const NAME_AND_FORMAT = positional('plain', 'format');
const FORMAT = positional('format');
const FILE = positional('file');
const ADDRESS = positional('address');

const reply = keywords({
  status: ['plain'],
  deny_status: ['plain'],
  'content-type': ['plain'],
  string: ['plain'],
  'lf-string': ['format'],
  file: ['file'],
  'lf-file': ['file'],
  errorfile: ['file'],
  errorfiles: ['plain'],
  hdr: ['plain', 'format'],
});

/** Actions of http-request, http-response and http-after-response. */
const httpActions: Readonly<Record<string, Directive>> = {
  'set-header': NAME_AND_FORMAT,
  'add-header': NAME_AND_FORMAT,
  'early-hint': NAME_AND_FORMAT,
  'replace-header': positional('plain', 'plain', 'format'),
  'replace-value': positional('plain', 'plain', 'format'),
  'replace-path': NAME_AND_FORMAT,
  'replace-pathq': NAME_AND_FORMAT,
  'replace-uri': NAME_AND_FORMAT,
  'set-path': FORMAT,
  'set-pathq': FORMAT,
  'set-query': FORMAT,
  'set-uri': FORMAT,
  'set-method': FORMAT,
  'set-var-fmt': FORMAT,
  'set-map': positional('format', 'format'),
  'del-map': FORMAT,
  'add-acl': FORMAT,
  'del-acl': positional('unknown'),
  redirect: keywords({
    location: ['format'],
    prefix: ['format'],
    scheme: ['format'],
    code: ['plain'],
    'set-cookie': ['plain'],
    'clear-cookie': ['plain'],
  }),
  return: reply,
  deny: reply,
  tarpit: reply,
};

const tcpActions: Readonly<Record<string, Directive>> = { 'set-var-fmt': FORMAT };

const checkReports: Directive['keywords'] = { 'on-success': ['unknown'], 'on-error': ['unknown'] };

const httpChecks: Readonly<Record<string, Directive>> = {
  connect: keywords({ addr: ['address'] }),
  send: keywords({ 'uri-lf': ['format'], 'body-lf': ['format'], hdr: ['plain', 'format'] }),
  expect: keywords(checkReports),
  'set-var-fmt': FORMAT,
};

const connect = keywords({ addr: ['address'] });

const tcpChecks: Readonly<Record<string, Directive>> = {
  connect,
  'send-lf': FORMAT,
  'send-binary-lf': positional('unknown'),
  expect: keywords(checkReports),
  'set-var-fmt': FORMAT,
};

/** Directives that take an action, such as `http-request`, with their actions and the number of words before the action. */
export const families: Readonly<
  Record<
    string,
    {
      readonly before: number;
      readonly actions: Readonly<Record<string, Directive>>;
      /** False if the directive cannot end with an `if` or `unless` condition. */
      readonly rule?: false;
    }
  >
> = {
  'http-request': { before: 1, actions: httpActions },
  'http-response': { before: 1, actions: httpActions },
  'http-after-response': { before: 1, actions: httpActions },
  'tcp-request': { before: 2, actions: tcpActions },
  'tcp-response': { before: 2, actions: tcpActions },
  'http-check': { before: 1, actions: httpChecks },
  'tcp-check': { before: 1, actions: tcpChecks },
  'external-check': { before: 1, actions: { command: FILE, path: FILE }, rule: false },
  stats: { before: 1, actions: { socket: keywords({}, 'address') }, rule: false },
};

/** Keywords of bind and server lines, and of certificate stores, whose next word is a file. */
const files: Directive['keywords'] = {
  crt: ['file'],
  'crt-list': ['file'],
  'ca-file': ['file'],
  'ca-verify-file': ['file'],
  'ca-sign-file': ['file'],
  'crl-file': ['file'],
  key: ['file'],
  ocsp: ['file'],
  issuer: ['file'],
  sctl: ['file'],
  ech: ['file'],
};

const serverKeywords: Directive['keywords'] = { ...files, addr: ['address'], source: ['address'] };

/** Directives with special arguments. Those not listed take only plain ones. */
export const directives: Readonly<Record<string, Directive>> = {
  'log-format': FORMAT,
  'log-format-sd': FORMAT,
  'error-log-format': FORMAT,
  'unique-id-format': FORMAT,
  use_backend: FORMAT,
  'use-server': FORMAT,
  'http-error': reply,
  errorfile: positional('plain', 'file'),
  bind: keywords(files, 'address'),
  'dgram-bind': ADDRESS,
  dispatch: ADDRESS,
  log: ADDRESS,
  mailer: positional('plain', 'address'),
  nameserver: positional('plain', 'address'),
  peer: keywords(serverKeywords, 'plain', 'address'),
  source: ADDRESS,
  server: keywords(serverKeywords, 'plain', 'address'),
  'server-template': keywords(serverKeywords, 'plain', 'plain', 'address'),
  'default-server': keywords(serverKeywords),
  load: keywords(files),
  'lua-load': FILE,
  'lua-load-per-thread': FILE,
  'lua-prepend-path': FILE,
  'server-state-file': FILE,
  'server-state-base': FILE,
  'crt-base': FILE,
  'ca-base': FILE,
  'key-base': FILE,
  'ssl-dh-param-file': FILE,
  'issuers-chain-path': FILE,
  'default-path': positional('plain', 'file'),
  chroot: FILE,
  pidfile: FILE,
  command: FILE,
  // The arguments of log profiles and filters have not been tested against HAProxy.
  on: positional('unknown', 'unknown', 'unknown', 'unknown', 'unknown', 'unknown', 'unknown', 'unknown'),
  filter: positional('unknown', 'unknown', 'unknown', 'unknown', 'unknown', 'unknown', 'unknown', 'unknown'),
};

/** All keywords that are followed by the name of a file, for lines whose directive is unknown. */
export const fileKeywords: ReadonlySet<string> = new Set(
  Object.keys(files)
    .filter((keyword) => keyword !== 'key')
    .concat('file', 'lf-file', 'errorfile', '-f', 'lua-load', 'lua-load-per-thread'),
);

/**
 * Matches the beginning of an argument that is a file: `map(…`, `map_str_int(…`, `set-map(…`, `add-acl(…`, `jwt_verify(alg,…`.
 */
export const fileArgument = /(?:map(?:_[a-z]+)*|-acl)\([^,)]*$|jwt_[a-z_]+\([^)]*$/;

/** Matches the text `(a,` in `{{ name }}(a,`: the open argument list of a converter or action whose name is unknown at compile time. */
export const namedByValue = /^[\w-]*\([^)]*$/;

/** Looks up a word of a template in one of these tables. A word such as `constructor` must not find an inherited property. */
export function entryOf<T>(table: Readonly<Record<string, T>>, word: string): T | undefined {
  return Object.hasOwn(table, word) ? table[word] : undefined;
}

/** Whether a word may be followed by the name of a file: a keyword, or a directive that takes one anywhere. */
export function namesFile(word: string): boolean {
  return fileKeywords.has(word) || entryOf(directives, word)?.positional.includes('file') === true;
}

/** Keywords that begin a section at the start of a line. */
export const sectionKeywords: ReadonlySet<string> = new Set([
  'backend',
  'cache',
  'crt-store',
  'defaults',
  'fcgi-app',
  'frontend',
  'global',
  'http-errors',
  'listen',
  'log-forward',
  'log-profile',
  'mailers',
  'peers',
  'program',
  'resolvers',
  'ring',
  'traces',
  'userlist',
  'acme',
]);
