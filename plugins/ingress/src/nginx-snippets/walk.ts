import type { Rule, Test } from '@haptic/routing';
import type { HostRule } from '../annotations/model.ts';
import { accessTranslators } from './access.ts';
import { effectOf, leftOut } from './directives.ts';
import { flowTranslators, isChainedRewrite, isInternalRewrite, respond } from './flow.ts';
import { protectsResponse, requestHeaderTranslators, responseHeaderTranslators } from './headers.ts';
import type { SnippetLine } from './line.ts';
import { byPrecedence, hidesRegexes, locationTest, longerPrefixes } from './locations.ts';
import { Untranslatable, type Loss, type Remark } from './needs.ts';
import { flattened, type Directive } from './parse.ts';
import { argumentsOf, isServerLevel, noPhases, type Scope, type Translator } from './scope.ts';
import { forBackend, lateSettingTranslators, settingTranslators } from './settings.ts';
import { negated, readsTarget } from './variables.ts';

/** nginx computes the values of these after the flow, so they see what the last `set` has left. */
const LATE = { ...requestHeaderTranslators, ...responseHeaderTranslators, ...lateSettingTranslators };
const TRANSLATORS = new Map<string, Translator>(
  Object.entries({ ...LATE, ...flowTranslators, ...accessTranslators, ...settingTranslators }),
);
const IN_AUTH_REQUEST = new Set(['proxy_set_header', 'return', 'set']);
/** Each location of an Ingress has Lua of ingress-nginx for these phases, which replaces that of the server. */
const REPLACED_LUA = /^(?:rewrite|header_filter|log)_by_lua/;
/** Blocks whose lines are data. */
const TABLES = /^(?:map|geo|geoip2|split_clients|types|upstream|charset_map)$/;

export const isKnownDirective = (name: string): boolean =>
  TRANSLATORS.has(name) || /^(?:if|location|limit_except)$/.test(name) || effectOf(name) !== undefined;

/** Translates the blocks of one snippet, and keeps the result of each directive. */
export class Walk {
  readonly lines = new Map<Directive, SnippetLine>();
  readonly #late: (() => void)[] = [];

  /** The rules of the snippet or of one location. nginx runs directives by phase, not as they are written. */
  rulesOf(scope: Scope): HostRule[] {
    const { locations = [], others = [] } = Object.groupBy(scope.siblings, ({ name, block }) =>
      name === 'location' && block ? 'locations' : 'others',
    );
    const start = [...scope.reached];
    this.#translateAll(others, scope);
    for (const translate of this.#late.splice(0)) translate();
    if (scope.within.length === 0) spellHash(scope);
    const { flow, access, content } = scope.phases;
    if (flow.some(({ action }) => action.kind === 'rewrite' && action.next))
      flow.push({ when: isServerLevel(scope) ? start : scope.reached, action: { kind: 'reroute' } });
    const nested = this.#locations(locations, scope);
    const headers = scope.phases.headers.toSorted((a, b) => a.when.length - b.when.length);
    if (isServerLevel(scope)) return [...headers, ...flow, ...nested, ...access, ...content];
    // Insert the checks before the first rewrite, because a rewrite may skip all later rules.
    const first = flow.findIndex(({ action }) => action.kind === 'rewrite');
    const skips = flow.some(({ action }) => action.kind === 'rewrite' && action.break);
    const inherited = first === -1 && content.length === 0 ? [] : inheritedAccess(scope);
    const checks = [...access, ...inherited, ...(skips ? content.filter(isRefusal) : [])];
    return [
      ...headers,
      ...nested,
      ...flow.toSpliced(first === -1 ? flow.length : first, 0, ...checks),
      ...content,
    ];
  }

  #translateAll(directives: readonly Directive[], scope: Scope): void {
    for (const directive of directives) {
      const translate = (): void => this.#record(directive, () => this.#translate(directive, scope));
      if (Object.hasOwn(LATE, directive.name)) this.#late.push(translate);
      else translate();
    }
  }

  #translate(directive: Directive, scope: Scope): Remark | void {
    const { name, args, block } = directive;
    if (block !== undefined && TABLES.test(name)) return this.#leaveOutBlock(directive, leftOut(name));
    if (block !== undefined) return this.#block(directive, scope);
    if (REPLACED_LUA.test(name) && isServerLevel(scope) && !flattened(scope.siblings).some(mayReachPod))
      return { unneeded: 'it has no effect in ingress-nginx, whose locations have Lua of their own' };
    const translator = TRANSLATORS.get(name);
    if (scope.place === 'auth' && !IN_AUTH_REQUEST.has(name)) return inAuthRequest(directive, scope);
    return translator === undefined ? leftOut(name, args) : translator(directive, scope);
  }

  #block(directive: Directive, scope: Scope): void {
    const inner = flattened(directive.block!);
    try {
      const own = inside(scope, directive, [conditionOf(directive, scope)], scope.phases);
      if (inner.slice(0, -1).some(isChainedRewrite)) keepReached(own);
      // Such a header would be decided before the rewrite, by the former path.
      if (inner.some(({ name }) => Object.hasOwn(requestHeaderTranslators, name)) && isAfterRewrite(own))
        throw new Untranslatable('needs its place before the rewrite');
      this.#translateAll(directive.block!, own);
    } catch (error) {
      if (!(error instanceof Untranslatable)) throw error;
      for (const { name, args } of inner)
        if (name === 'set') scope.variables.spoil(args[0]?.slice(1) ?? '', new Untranslatable(error.message));
      const isHarmless = directive.name === 'if' && inner.every(guardsNothing);
      throw new Untranslatable(error.message, isHarmless ? 'harmless' : 'closes');
    }
  }

  #leaveOutBlock({ block = [], line }: Directive, remark: Remark): Remark {
    for (const inner of flattened(block)) this.#set(inner, 'unneeded', `belongs to line ${line}`);
    return remark;
  }

  /** Translates `location` blocks. As in nginx, only one of them applies to a request. */
  #locations(locations: readonly Directive[], scope: Scope): HostRule[] {
    const rules: HostRule[] = [];
    const passing: Test[] = [];
    for (const location of byPrecedence(locations)) {
      this.#record(location, () => {
        const [test, longer] = [locationTest(location), longerPrefixes(location, locations)];
        const tests = [...[...passing, ...longer].map(negated), test];
        const own = inside({ ...scope, reached: [...scope.when] }, location, tests, noPhases());
        if (flattened(own.siblings).some(isChainedRewrite)) keepReached(own);
        const found = this.rulesOf(own);
        if (this.#confine(location)) return void rules.push(respond(own.when, 503));
        rules.push(...found);
        const isAnswered = found.some(
          ({ when, action }) => 'status' in action && JSON.stringify(when) === JSON.stringify(own.when),
        );
        // In nginx, a location with neither `return` nor `*_pass` serves static files, which here means 404.
        if (!isAnswered && !own.siblings.some(({ name }) => name.endsWith('_pass')))
          rules.push(respond(own.when, 404));
        // A longer path of an Ingress would bring the regular expressions back, so their rules hold.
        else if (!isAnswered && !hidesRegexes(location)) passing.push(test);
        if (own.siblings.some(({ name }) => name === 'root' || name === 'alias') && !isAnswered)
          return { differs: 'HAPTIC has no files, so it answers 404 where nginx would send one' };
        return undefined;
      });
    }
    return rules;
  }

  /** Whether a line of a location would close the routes. It closes only that location, which the caller answers with 503. */
  #confine({ block = [] }: Directive): boolean {
    const inner = flattened(block);
    const closing = inner.filter((one) => this.lines.get(one)?.closes);
    for (const one of closing) {
      const message = `${this.lines.get(one)!.message}; this location answers 503`;
      this.#set(one, 'unsupported', message, inner.some(mayReachPod) ? 'weakens' : 'harmless');
    }
    return closing.length > 0;
  }

  #set(of: Directive, kind: SnippetLine['kind'], message: string, loss: Loss = 'harmless'): void {
    const { line, text } = of;
    const weakens = loss === 'weakens' && { weakens: true };
    this.lines.set(of, { line, text, kind, message, closes: loss === 'closes', ...weakens });
  }

  #record(directive: Directive, translate: () => Remark | void): void {
    try {
      const remark = translate();
      if (remark === undefined) this.#set(directive, 'exact', '');
      else if ('differs' in remark) this.#set(directive, 'differs', remark.differs);
      else this.#set(directive, 'unneeded', remark.unneeded);
    } catch (error) {
      if (!(error instanceof Untranslatable)) throw error;
      const weakens = error.loss === 'harmless' && flattened([directive]).some(protectsResponse);
      this.#set(directive, 'unsupported', error.message, weakens ? 'weakens' : error.loss);
      for (const inner of flattened(directive.block ?? []))
        this.#set(inner, 'unsupported', `belongs to line ${directive.line}`);
    }
  }
}

const isRefusal = ({ action }: Rule): boolean => action.kind === 'respond';

const mayReachPod = (directive: Directive): boolean =>
  isInternalRewrite(directive) || /_pass$|^try_files$/.test(directive.name);

const isAfterRewrite = ({ phases, when }: Scope): boolean =>
  readsTarget(when) && phases.flow.some(({ action }) => action.kind === 'rewrite' && action.next);

function guardsNothing({ name }: Directive): boolean {
  if (name === 'set' || Object.hasOwn(responseHeaderTranslators, name)) return true;
  return /^(?:unneeded|differs|harmless)$/.test(effectOf(name) ?? '');
}

function inside(
  parent: Scope,
  { name, block = [] }: Directive,
  tests: readonly Test[],
  phases: Scope['phases'],
): Scope {
  return {
    ...parent,
    parent,
    phases,
    siblings: block,
    within: [...parent.within, name],
    when: [...parent.when, ...tests],
    reached: [...parent.reached, ...tests],
  };
}

/** Keeps a request in its block although a rewrite changes what the conditions of the block read. */
function keepReached({ reached, variables, phases }: Scope): void {
  if (!readsTarget(reached)) return;
  const { rules, test } = variables.remember(reached.splice(0));
  phases.flow.push(...rules);
  reached.push(test);
}

/** The `deny` rules of the enclosing blocks, for a location without `allow` and `deny` of its own. */
function inheritedAccess({ parent, siblings, when }: Scope): Rule[] {
  if (parent === undefined || siblings.some(({ name }) => name === 'allow' || name === 'deny')) return [];
  return [...parent.phases.access, ...inheritedAccess(parent)].map((rule) => ({
    ...rule,
    when: [...new Set([...when, ...rule.when])],
  }));
}

function conditionOf(directive: Directive, { variables }: Scope): Test {
  if (directive.name === 'if') return variables.test(directive.args);
  if (directive.name !== 'limit_except')
    throw new Untranslatable('needs a template snippet with HAProxy directives of the same effect');
  const methods = argumentsOf(directive, 1, 20).map((method) => method.toUpperCase());
  if (methods.some((method) => /\W/.test(method))) throw new Untranslatable('needs names of methods');
  if (methods.includes('GET')) methods.push('HEAD');
  return { text: [{ from: 'method' }], regex: `^(?:${methods.join('|')})$`, not: true };
}

function inAuthRequest({ name, args }: Directive, { spelling, within }: Scope): Remark | void {
  if (name === 'proxy_method' && within.length === 0 && /^[A-Z]+$/.test(args.join()))
    return void (spelling['auth-method'] = args.join());
  if (/^proxy_(?:ssl_server_name on|pass_request_body off)$/.test([name, ...args].join(' ')))
    return { unneeded: 'it is the default of auth requests' };
  if (name === 'client_max_body_size') return { unneeded: 'the auth request has no body' };
  if (TRANSLATORS.has(name) && effectOf(name) === undefined)
    throw new Untranslatable('needs the same decision in the auth service');
  return leftOut(name, args);
}

/** Gives upstream-hash-by the variables that the snippet has set. */
function spellHash(scope: Scope): void {
  const { hashBy } = scope.surroundings;
  if (
    hashBy === undefined ||
    !hashBy.matchAll(/\$\{?(\w+)/g).some(([, name]) => scope.variables.isSet(name!))
  )
    return;
  try {
    scope.spelling['balance-hash'] = forBackend(hashBy, 'X-Balance-Key', scope);
  } catch (error) {
    // The annotation reports the variable.
    if (!(error instanceof Untranslatable)) throw error;
  }
}
