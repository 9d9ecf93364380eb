import type { KeyPair } from '../../../test/cluster/certificates.ts';

export interface Shape {
  readonly host: string;
  readonly path: string;
  /** Which of HAPTIC's listeners takes the request. Other proxies have only `http` and `tls`. */
  readonly listener: 'http' | 'tls' | 'dialect' | 'gateway';
  readonly headers?: Readonly<Record<string, string>>;
  /** A script for wrk that varies the requests. */
  readonly script?: string;
}

export const shapes = {
  plain: { host: 'site7.test', path: '/a/b', listener: 'http' },
  'wildcard host': { host: 'x.wild.test', path: '/a/b', listener: 'http' },
  'defaults of the nginx dialect': { host: 'site8.test', path: '/a/b', listener: 'dialect' },
  'header match and set header': { host: 'gw.test', path: '/a/b', listener: 'gateway' },
  'rewrite, CORS, source list, rate': { host: 'api.test', path: '/api/a/b', listener: 'dialect' },
  'external auth': { host: 'auth.test', path: '/a/b', listener: 'dialect' },
  https: { host: 'localhost', path: '/a/b', listener: 'tls' },
} as const satisfies Record<string, Shape>;

export const browserHeaders = {
  'User-Agent':
    'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36',
  Accept: 'text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8',
  'Accept-Language': 'en-US,en;q=0.9',
  'Accept-Encoding': 'identity',
  Cookie: `id=${'a'.repeat(120)}; theme=dark`,
  Origin: 'https://app.test',
  'X-Env': 'beta',
};

/** What all proxies of a run share. */
export interface Setup {
  readonly haproxy: string;
  /** The port of the server behind all routes, which is also the auth service. */
  readonly origin: number;
  readonly sites: readonly string[];
  readonly certificate: KeyPair;
}

export interface Proxy {
  readonly ports: Readonly<Record<'http' | 'tls', number> & Partial<Record<Shape['listener'], number>>>;
  /** The processes whose processor time counts. */
  pids(): Promise<readonly number[]>;
}
