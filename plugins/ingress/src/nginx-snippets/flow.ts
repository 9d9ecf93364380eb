import type { Rule, Test, Text } from '@haptic/routing';
import { requestVariable } from '../annotations/readers/variables.ts';
import { leftOut } from './directives.ts';
import { Untranslatable } from './needs.ts';
import type { Directive } from './parse.ts';
import { argumentsOf, isServerLevel, type Scope, type Translator } from './scope.ts';
import { hasGroup, negated, readsTarget } from './variables.ts';

export const PATH: Text = [{ from: 'path' }];

/** Holds until a rewrite has chosen another route. nginx runs the lines of a server only once. */
export const FIRST_ROUTE: Test = { text: [{ from: 'variable', name: 'rerouted' }], equals: '1', not: true };

const ABSOLUTE = /^(https?:\/\/|\$scheme)/;
const REDIRECTS = new Set([301, 302, 303, 307, 308]);

export const respond = (when: readonly Test[], status: number): Rule => ({
  when,
  action: { kind: 'respond', status },
});

export const isInternalRewrite = ({ name, args: [, target = '', flag = ''] }: Directive): boolean =>
  name === 'rewrite' && !ABSOLUTE.test(target) && flag !== 'permanent' && flag !== 'redirect';

/** A rewrite after which the next lines run with the new path. */
export const isChainedRewrite = (directive: Directive): boolean =>
  isInternalRewrite(directive) && directive.args.length === 2;

export const hasRewritten = ({ phases }: Scope): boolean =>
  phases.flow.some(({ action }) => action.kind === 'rewrite' && action.next);

export const hasRegex = (when: readonly Test[]): boolean => when.some((test) => 'regex' in test && !test.not);

/** Like nginx, expands a path to an absolute URL. This also prevents an open redirect through `//host`. */
function redirect(scope: Scope, status: number, target: string): Rule['action'] {
  const isPath = /^(\/|\$(\d|uri|request_uri))/.test(target);
  return {
    kind: 'redirect',
    status,
    location: scope.variables.text(isPath ? `$scheme://$host${target}` : target),
  };
}

function add({ phases, reached }: Scope, action: Rule['action'], ...tests: readonly Test[]): void {
  phases.flow.push({ when: [...reached, ...tests], action });
}

/** Keeps the requests that reach this line from the further lines of the flow. */
function stop({ reached, parent, within }: Scope): void {
  const isInIf = within.at(-1) === 'if';
  if (isInIf) parent!.reached.push(negated(reached.at(-1)!));
  reached.push({ text: '', equals: '', not: true });
}

function contentType({ siblings, parent }: Scope): string {
  return (
    siblings.find(({ name }) => name === 'default_type')?.args[0] ??
    (parent ? contentType(parent) : 'text/html')
  );
}

const answer: Translator = (directive, scope) => {
  const args = argumentsOf(directive, 1, 2);
  const [code, text = ''] = ABSOLUTE.test(args[0]) ? ['302', ...argumentsOf(directive, 1)] : args;
  if (!/^[2-5]\d\d$/.test(code)) throw new Untranslatable('needs a status from 200 to 599');
  const status = Number(code);
  if (scope.place === 'auth') return decide(scope, status);
  const body = scope.variables.text(text);
  if (hasGroup(body) && scope.when.length === 0)
    throw new Untranslatable('needs an "if" with the regular expression of the group');
  if (status === 444) {
    add(scope, { kind: 'respond', status: 403 });
    return { differs: 'answers 403 instead of closing the connection' };
  }
  if (text === '') return add(scope, { kind: 'respond', status });
  if (REDIRECTS.has(status)) return add(scope, redirect(scope, status, text));
  const headers = [{ kind: 'set', name: 'content-type', value: contentType(scope) } as const];
  return add(scope, { kind: 'respond', status, body, headers });
};

/** A `return` in the auth request stands for the answer of the auth service. */
function decide(scope: Scope, status: number): ReturnType<Translator> {
  if (readsTarget(scope.reached))
    throw new Untranslatable('needs $request_uri: the auth request has a path and query of its own');
  if (status < 300) {
    add(scope, { kind: 'skipAuth' });
    return stop(scope);
  }
  add(scope, { kind: 'respond', status: status === 401 || status === 403 ? status : 500 });
  return { differs: 'it refuses before all other checks, and without a redirect to auth-signin' };
}

const rewrite: Translator = (directive, scope) => {
  const [regex, target = '', flag = ''] = argumentsOf(directive, 2, 3);
  if (!/^(permanent|redirect|break|last|)$/.test(flag))
    throw new Untranslatable('needs the flag permanent, redirect, break or last');
  const matches = { text: PATH, regex };
  if (!isInternalRewrite(directive)) {
    const to = (url: string): Rule['action'] => redirect(scope, flag === 'permanent' ? 301 : 302, url);
    // nginx appends the query of the request, unless the target ends with "?".
    if (!target.includes('?')) return add(scope, to(`${target}$is_args$args`), matches);
    const hasQuery: Test = { text: [{ from: 'query' }], equals: '', not: true };
    if (!target.endsWith('?')) add(scope, to(`${target}&$args`), hasQuery, matches);
    return add(scope, to(target.replace(/\?$/, '')), matches);
  }
  const stays = flag === 'break' && !isServerLevel(scope);
  const flags =
    flag === '' ? { next: true } : { last: true, ...(stays ? { break: true } : { reroute: true }) };
  return add(scope, { kind: 'rewrite', path: scope.variables.text(target), ...flags }, matches);
};

const isOwnPass = ({ name, args }: Directive): boolean =>
  name.endsWith('_pass') && /^(?:\w+:\/\/)?upstream_balancer$/.test(args[0] ?? '');

/** The requests for another server get 502: the pod of the route must not get them in its place. */
function passElsewhere({ when, phases, within }: Scope): never {
  if (within.length > 0) phases.content.unshift(respond(when, 502));
  throw new Untranslatable(
    'needs a path of the Ingress that leads to a Service, of type ExternalName if it is outside',
    within.length > 0 ? 'harmless' : 'closes',
  );
}

const pass: Translator = (directive, scope) => {
  argumentsOf(directive, 1);
  if (!isOwnPass(directive)) passElsewhere(scope);
  return { differs: 'the request goes on to the path of the Ingress that fits it, with all its checks' };
};

/** The controller has no files, so the last argument always counts. */
const tryFiles: Translator = (directive, scope) => {
  const last = argumentsOf(directive, 2, 20).at(-1)!;
  const { when, phases, within, variables } = scope;
  if (isServerLevel(scope)) return { unneeded: 'it has no effect on the locations of Ingresses' };
  if (last.startsWith('@'))
    throw new Untranslatable('needs a path in place of the named location', 'weakens');
  const status = /^=([2-5]\d\d)$/.exec(last)?.[1];
  // nginx checks access first. Outside a location of the snippet these are the checks of the Ingress, so the request keeps its route.
  const flags = { last: true, ...(within.length > 0 && { reroute: true }) };
  phases.content.push(
    status === undefined
      ? { when, action: { kind: 'rewrite', path: variables.text(`${last}?`), ...flags } }
      : respond(when, Number(status)),
  );
  return { differs: 'HAPTIC has no files, so the last argument always counts' };
};

const set: Translator = (directive, scope) => {
  const [variable, written = ''] = argumentsOf(directive, 2);
  const { variables, when } = scope;
  const name = variable.replace(/^\$/, '');
  if (name === 'limit_rate') return leftOut(name);
  if (/^proxy_(?:alternative_)?upstream_name$/.test(name)) {
    const isOwn = variables.isSet(name) && variables.text(variable) === written;
    return isOwn ? { unneeded: 'it names the Service of the Ingress' } : passElsewhere(scope);
  }
  if (/^(?:pass_\w+|best_http_host)$/.test(name))
    return { unneeded: 'ingress-nginx sets this variable again after the snippet' };
  if (requestVariable(name) !== undefined)
    throw new Untranslatable(`needs a rewrite or a header: ${variable} is a part of the request`);
  try {
    const value = variables.text(written);
    if (hasGroup(value) && !hasRegex(when))
      throw new Untranslatable(`needs an "if" with the regular expression of the group in ${variable}`);
    if (hasRewritten(scope) && readsTarget([value, when]))
      throw new Untranslatable(`needs the "set" of ${variable} before the rewrite`);
    const once = scope.reached.filter((test) => test === FIRST_ROUTE);
    // A line that `break` skips sets nothing.
    const skipped = scope.reached.filter((test) => test.not && test !== FIRST_ROUTE && !when.includes(test));
    return variables.set(name, value, [...skipped, ...when], once);
  } catch (error) {
    if (!(error instanceof Untranslatable)) throw error;
    variables.spoil(name, error);
    return { unneeded: 'it only defines a name, and each use of that is reported' };
  }
};

export const flowTranslators: Readonly<Record<string, Translator>> = {
  return: answer,
  rewrite,
  set,
  break(directive, scope) {
    argumentsOf(directive, 0);
    stop(scope);
    return isServerLevel(scope)
      ? undefined
      : { differs: 'rewrites and redirects of annotations still apply' };
  },
  default_type: (directive) => void argumentsOf(directive, 1),
  internal: (_, { when, phases }) => void phases.flow.unshift(respond([...when, FIRST_ROUTE], 404)),
  try_files: tryFiles,
  ...Object.fromEntries(
    ['proxy', 'grpc', 'fastcgi', 'uwsgi', 'scgi', 'memcached'].map((module) => [`${module}_pass`, pass]),
  ),
};
