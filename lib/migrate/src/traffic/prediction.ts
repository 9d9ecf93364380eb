import { BlockList, SocketAddress } from 'node:net';
import { perObject } from '@haptic/collections';
import { Router, type Served } from '@haptic/inspect/answers';
import { hostName } from '@haptic/ingress';
import { canonicalPath, featuresOf, guardsOf, normalPath, sentPath } from '@haptic/routing';
import type { Features, Networks, Rewrite, Route, Rule, Test, Text, Variable } from '@haptic/routing';
import type { LoggedRequest } from './logged-request.ts';
import type { Patterns } from './patterns.ts';

/** What HAPTIC would do with a request over https. */
export interface Prediction {
  /** The host of the rule; undefined without one. */
  readonly host?: string;
  /** An answer of HAProxy itself. */
  readonly status?: number;
  /** Otherwise the Services that share the requests, as `namespace/name`. */
  readonly services?: readonly string[];
  /** The path that they get; undefined if it is not known. */
  readonly path?: string | undefined;
  readonly isRewritten?: boolean;
  /** Whether HAProxy may answer because of something that the log lacks, such as a password or a cookie. */
  readonly mayAnswer?: boolean;
  /** Whether the request would be redirected if it came over http. */
  readonly needsHttps?: boolean;
}

/** A path that servers get as it is, like most. */
const IS_PLAIN = /^(?:\/(?!\.)[\w.~-]*)+$/;

/** Guards that the log has everything for. */
const FOLLOWED = new Set(['allow', 'deny', 'rules', 'closed', 'httpsRedirect', 'maxBody']);

/** What is the same for all requests of a route. */
const factsOf = perObject((route: Route) => {
  const own = featuresOf(route, route.targets[0]) ?? {};
  const [status] = route.targets.flatMap(({ to }) =>
    to.kind === 'status' ? to.status : to.kind === 'redirect' ? to.redirect.code : [],
  );
  const services = route.targets.flatMap(({ to }) =>
    to.kind === 'backend' ? `${to.backend.namespace}/${to.backend.service}` : [],
  );
  const scopes = [...(own.enforced ?? []), own];
  return {
    own,
    scopes,
    services,
    host: hostName(route.host),
    status: own.closed ? 503 : services.length === 0 ? status : undefined,
    hasOtherGuards: guardsOf(own).some(({ name }) => !FOLLOWED.has(name)),
  };
});

/** A check of a list is slow, so each list remembers this many clients. */
const MOST_CLIENTS = 256;

const listOf = perObject((networks: Networks) => {
  const [included, excluded] = [new BlockList(), new BlockList()];
  for (const network of networks) {
    const [address = '', length] = network.replace('!', '').split('/');
    const family = address.includes(':') ? 'ipv6' : 'ipv4';
    (network.startsWith('!') ? excluded : included).addSubnet(
      address,
      Number(length ?? (family === 'ipv6' ? 128 : 32)),
      family,
    );
  }
  const isAll = networks.every((network) => network.startsWith('!'));
  const known = new Map<string, boolean>();
  return (address: string): boolean => {
    if (!known.has(address)) {
      if (known.size >= MOST_CLIENTS) known.clear();
      const client = new SocketAddress({ address, family: address.includes(':') ? 'ipv6' : 'ipv4' });
      // The key is a copy: the address is a part of a piece of the file, and would keep all of it.
      known.set(client.address, (isAll || included.check(client)) && !excluded.check(client));
      return known.get(client.address)!;
    }
    return known.get(address)!;
  };
});

/** Follows the rendered maps and the features of routes, without HAProxy. A test compares the results with those of a real one. */
export class Predictor {
  readonly #router: Router;
  readonly #patterns: Patterns;

  constructor(served: Served, patterns: Patterns) {
    this.#router = new Router(served, (pattern, text) => {
      const groups = patterns.match(pattern, text);
      return groups === undefined ? undefined : groups !== null;
    });
    this.#patterns = patterns;
  }

  /** Undefined if a rule may send the request to another route. */
  predict(request: LoggedRequest, host: string): Prediction | undefined {
    const found = this.#router.find(host, request.method, request.path);
    if (typeof found === 'number') return { status: found };
    const { own, scopes, services, status, hasOtherGuards, host: ofRule } = factsOf(found);
    if (status !== undefined) return { host: ofRule, status };
    const run = new Run(request, host, this.#patterns);
    const answer = run.answer(scopes);
    if (run.mayLeave) return undefined;
    const mayAnswer =
      run.isUnsure || hasOtherGuards || (own.cors !== undefined && request.method === 'OPTIONS');
    const needsHttps = own.httpsRedirect?.when !== 'never';
    if (answer !== undefined) return { host: ofRule, status: answer, mayAnswer: run.isUnsure, needsHttps };
    run.rewrite(own.rewrites ?? [], found);
    const isRewritten = run.newPath !== undefined;
    const path = run.isPathUnsure
      ? undefined
      : (run.newPath ?? (IS_PLAIN.test(request.path) ? request.path : sentPath(request.path)));
    return { host: ofRule, services, path, isRewritten, mayAnswer, needsHttps };
  }
}

/** One request on its way through the features of its route. */
class Run {
  isUnsure = false;
  isPathUnsure = false;
  mayLeave = false;
  newPath: string | undefined;
  #groups: readonly (string | null | undefined)[] = [];
  readonly #request: LoggedRequest;
  readonly #host: string;
  readonly #path: string;
  readonly #patterns: Patterns;

  constructor(request: LoggedRequest, host: string, patterns: Patterns) {
    [this.#request, this.#host, this.#patterns] = [request, host, patterns];
    this.#path = /%|\/[./]/.test(request.path) ? normalPath(request.path) : request.path;
  }

  answer(scopes: readonly Features[]): number | undefined {
    for (const { appRoot, rules = [], redirect, deny, allow, satisfy } of scopes) {
      if (appRoot !== undefined && this.#path === '/') return 302;
      const status = this.#rules(rules) ?? redirect?.status;
      if (status !== undefined) return status;
      if (deny && this.#holds({ source: deny })) return 403;
      if (allow && satisfy !== 'any' && this.#holds({ source: allow, not: true })) return 403;
    }
    return undefined;
  }

  rewrite(rewrites: readonly Rewrite[], { path: matched }: Route): void {
    for (const rewrite of this.newPath === undefined ? rewrites : []) {
      const path = this.newPath ?? this.#path;
      if (rewrite.kind === 'prefix') {
        const below = path.split(/\/+/).slice(matched.value.split('/').filter(Boolean).length + 1);
        this.newPath = [rewrite.path.replace(/\/$/, ''), ...below].join('/') || '/';
      } else if (
        rewrite.kind === 'full' ||
        this.#matches(rewrite.regex, path) ||
        this.#matches(rewrite.regex, canonicalPath(path))
      )
        this.#rewriteTo(rewrite.path);
    }
  }

  #rules(rules: readonly Rule[]): number | undefined {
    for (const { when, action } of rules) {
      if (action.kind === 'headers' || action.kind === 'set' || action.kind === 'reroute') continue;
      const results = when.map((test) => this.#test(test));
      if (results.includes(false)) continue;
      this.mayLeave ||= action.kind === 'rewrite' && (action.next === true || action.reroute === true);
      const answers = action.kind === 'respond' || action.kind === 'redirect';
      if (results.includes(undefined) || !(answers || action.kind === 'rewrite')) {
        this.isUnsure = true;
        this.isPathUnsure ||= !answers;
      } else if (answers) return action.status;
      else {
        this.#rewriteTo(action.path);
        // The new path may meet the guards of another rule.
        this.isUnsure = true;
        if (action.last) break;
      }
    }
    return undefined;
  }

  #rewriteTo(text: Text): void {
    const target = this.#expand(text);
    this.isPathUnsure ||= target === undefined;
    this.newPath = (target ?? '').split('?')[0]!.replace(/^(?!\/)/, '/');
  }

  #holds(test: Test): boolean {
    const result = this.#test(test);
    this.isUnsure ||= result === undefined;
    return result === true;
  }

  /** Undefined if the log lacks what the test reads. */
  #test(test: Test): boolean | undefined {
    const value = 'source' in test ? this.#request.client : this.#expand(test.text);
    if (value === undefined) return undefined;
    const result =
      'source' in test
        ? listOf(test.source)(value)
        : 'equals' in test
          ? value === test.equals
          : this.#matches(test.regex, value);
    return result === undefined ? undefined : result !== (test.not ?? false);
  }

  #matches(regex: string, text: string): boolean | undefined {
    const groups = this.#patterns.match(regex, text);
    this.#groups = groups ?? this.#groups;
    return groups === undefined ? undefined : groups !== null;
  }

  #expand(text: Text): string | undefined {
    if (typeof text === 'string') return text;
    const parts = text.map((part) => (typeof part === 'string' ? part : this.#variable(part)));
    return parts.includes(undefined) ? undefined : parts.join('');
  }

  #variable(variable: Variable): string | undefined {
    const { method, query, scheme, client, path, header } = this.#request;
    if (variable.escape) return undefined;
    if (variable.from === 'group') return this.#groups[variable.index] ?? '';
    if (variable.from === 'header') return variable.name === 'host' ? this.#host : header(variable.name);
    const search = query && `?${query}`;
    const known = {
      method,
      query,
      search,
      scheme,
      source: client,
      host: this.#host,
      path: this.#path,
      uri: search === undefined ? undefined : path + search,
    };
    return (known as Readonly<Record<string, string | undefined>>)[variable.from];
  }
}
