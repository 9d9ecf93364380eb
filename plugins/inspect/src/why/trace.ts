import { filePath, type ObjectRef } from '@haptic/core/contract';
import type { Route } from '@haptic/routing';
import type { Certificate } from '../certs.ts';
import type { MapHit } from '../lookups.ts';
import type { Served } from '../served.ts';
import { Regexes } from './regex.ts';
import type { HttpRequest } from './request.ts';

export interface Step {
  readonly name: string;
  readonly text: string;
  /** The Kubernetes object responsible for this step, with its line if it was read from a file. */
  readonly object?: string | undefined;
  /** The location of the rendered line, in the form that `haptic explain` accepts. */
  readonly place?: string | undefined;
}

/** One possible result of a request: a backend, or an answer of HAProxy itself. Weighted routes have several. */
export interface Ending {
  readonly percent: number;
  readonly text: string;
  /** Absent if a server answers, or if the connection ends. */
  readonly status?: number;
  readonly backend?: string;
  /** `default/shop:80`, also if it has no ready endpoint. */
  readonly service?: string;
  readonly location?: string;
}

export interface Entry extends MapHit {
  readonly place: string;
  readonly object: () => string | undefined;
}

/** Records the steps and map lookups of one request. */
export class Trace {
  readonly served: Served;
  readonly request: HttpRequest;
  /** The Host header, normalised as for map lookups. */
  readonly host: string;
  readonly sni: string;
  /** The request path as the client sent it. */
  readonly path: string;
  readonly query: string;
  readonly regexes: Pick<Regexes, 'test'>;
  /** A quiet trace records nothing. */
  readonly isQuiet: boolean;
  readonly steps: Step[] = [];
  readonly lookups: { readonly map: string; readonly key: string; readonly value: string | null }[] = [];
  /** Caveats about behaviour that the rendered maps alone cannot predict. */
  readonly doubts = new Set<string>();
  /** Suggested next steps for the user. */
  readonly hints: string[] = [];
  /** The Kubernetes objects involved in routing the request, whose problems may explain the response. */
  readonly objects: ObjectRef[] = [];
  certificate: Certificate | undefined;
  /** The certificate lacks the server name. */
  isCertificateWrong = false;
  route: Route | undefined;
  /** Why the walk may have found the wrong route. */
  routeDoubt: string | undefined;
  /** Takes the request as one with valid credentials. */
  isSignedIn = false;
  /** A trusted proxy got the request over https. */
  isProxiedTls = false;

  /** @param quiet Makes the trace quiet, and matches its patterns. */
  constructor(served: Served, request: HttpRequest, quiet?: Pick<Regexes, 'test'>) {
    this.regexes = quiet ?? new Regexes();
    this.isQuiet = quiet !== undefined;
    this.served = served;
    this.request = request;
    this.host = plainName(request.host.replace(/:\d*$/, ''));
    this.sni = plainName(request.sni);
    [this.path = '/', this.query = ''] = request.target.split(/\?(.*)/s);
  }

  get isSecure(): boolean {
    return this.request.scheme === 'https';
  }

  /** All values of a header, joined by commas as in HAProxy's Lua router. */
  header(name: string): string | undefined {
    if (name === 'host') return this.request.host;
    const values = this.request.headers
      .filter(([own]) => own.toLowerCase() === name)
      .map(([, value]) => value);
    return values.length === 0 ? undefined : values.join(',');
  }

  lookup(name: string, key: string): Entry | undefined {
    const { served } = this;
    const [hit, map] = [served.lookup(name, key), filePath('map', name)];
    if (!this.isQuiet && served.map(name)?.secret === false && key !== '')
      this.lookups.push({ map, key, value: hit?.value ?? null });
    if (hit === undefined) return undefined;
    const object = (): string | undefined => {
      const [first, ...more] = served.rendered.locate(map, hit.line)?.objects ?? [];
      return first && served.describe(first) + (more.length > 0 ? ` and ${more.length} more` : '');
    };
    return { ...hit, place: `${map}:${hit.line}`, object };
  }

  doubtRoute(reason: string): void {
    this.routeDoubt ??= reason;
    this.doubts.add(reason);
  }

  step(name: string, text: string, entry?: Entry, object?: string): void {
    if (this.isQuiet) return;
    this.steps.push({ name, text, object: object ?? entry?.object(), place: entry?.place });
  }
}

function plainName(name: string): string {
  return name.toLowerCase().replace(/\.+$/, '');
}

/** An outcome in which HAProxy itself responds to every matching request. */
export function answer(status: number, text: string): Ending {
  return { percent: 100, status, text };
}
