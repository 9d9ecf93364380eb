import { canonicalPath, type Route } from '@haptic/routing';
import type { Served } from '../served.ts';
import { ambiguousPath } from './readings.ts';
import type { Regexes } from './regex.ts';
import type { HttpRequest } from './request.ts';
import { findRoute, hostEntry } from './tables.ts';
import { Trace } from './trace.ts';

/** A path without escapes, dot segments and repeated slashes, as most are. */
const IS_CANONICAL = /^(?!.*\/[./])\/[\w./~-]*$/;

/** Finds the routes of many requests over https, as `walk` does for one, and records no steps. */
export class Router {
  readonly #served: Served;
  readonly #regexes: Pick<Regexes, 'test'>;
  readonly #portKey: string;

  /** @param test Matches a pattern of PCRE; undefined if it cannot tell. */
  constructor(served: Served, test: Regexes['test'], portKey = 'i80') {
    [this.#served, this.#regexes, this.#portKey] = [served, { test }, portKey];
  }

  /** The route, or the status with which HAProxy answers without one. */
  find(host: string, method: string, target: string): Route | number {
    const request: HttpRequest = { scheme: 'https', port: 443, sni: host, host, method, target, headers: [] };
    const trace = new Trace(this.#served, request, this.#regexes);
    const path = IS_CANONICAL.test(trace.path) ? trace.path : canonicalPath(trace.path);
    const [context = '', ...tables] = hostEntry(trace, this.#portKey, trace.host)?.value.split('|') ?? [];
    const early = context.includes('!') ? ambiguousPath(trace, tables, path) : undefined;
    return early?.status ?? findRoute(trace, tables, path) ?? 404;
  }
}
