import { isIP } from 'node:net';
import type { Rule, Test, Text } from '@haptic/routing';
import { needOf, Untranslatable } from './needs.ts';
import { argumentsOf, type Scope, type Translator } from './scope.ts';
import { hasGroup } from './variables.ts';

export const PATH: Text = [{ from: 'path' }];

const ABSOLUTE = /^(https?:\/\/|\$scheme)/;
const REDIRECTS = new Set([301, 302, 303, 307, 308]);
const REROUTED = {
  differs:
    'the new path meets the access rules of its location, but goes to the same Service; nginx would use that of the location',
};

export const respond = (when: readonly Test[], status: number): Rule => ({
  when,
  action: { kind: 'respond', status },
});

/** Like nginx, expands a path to an absolute URL. This also prevents an open redirect through `//host`. */
function redirect(
  scope: Scope,
  status: number,
  target: string,
): Extract<Rule['action'], { kind: 'redirect' }> {
  const isPath = /^(\/|\$(\d|uri|request_uri))/.test(target);
  return {
    kind: 'redirect',
    status,
    location: scope.variables.text(isPath ? `$scheme://$host${target}` : target),
  };
}

/**
 * Adds a `return` or `rewrite` rule. Refuses one that reads the path after an earlier rewrite may have changed it: nginx would see the
 * rewritten path, but HAPTIC's rules see the original.
 */
function add({ phases }: Scope, rule: Rule): void {
  const isChained = phases.flow.some(({ action }) => action.kind === 'rewrite' && !action.last);
  if (isChained && JSON.stringify(rule).includes(JSON.stringify(PATH[0])))
    throw new Untranslatable(
      'needs the flag "break" on the rewrite before it, or one rewrite for both steps',
    );
  phases.flow.push(rule);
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
  const [status, body, { when }] = [Number(code), scope.variables.text(text), scope];
  if (hasGroup(body) && when.length === 0)
    throw new Untranslatable('needs an "if" with the regular expression of the group');
  if (status === 444) {
    add(scope, respond(when, 403));
    return { differs: 'answers 403 instead of closing the connection' };
  }
  if (text === '') return add(scope, respond(when, status));
  if (REDIRECTS.has(status)) return add(scope, { when, action: redirect(scope, status, text) });
  const headers = [{ kind: 'set', name: 'content-type', value: contentType(scope) } as const];
  return add(scope, { when, action: { kind: 'respond', status, body, headers } });
};

const rewrite: Translator = (directive, scope) => {
  const [regex, target = '', flag = ''] = argumentsOf(directive, 2, 3);
  if (!/^(permanent|redirect|break|last|)$/.test(flag))
    throw new Untranslatable('needs the flag permanent, redirect, break or last');
  const when = [...scope.when, { text: PATH, regex }];
  if (flag === 'permanent' || flag === 'redirect' || ABSOLUTE.test(target)) {
    const to = (url: string): Rule['action'] => redirect(scope, flag === 'permanent' ? 301 : 302, url);
    // nginx appends the query of the request, unless the target ends with "?".
    if (!target.includes('?')) return add(scope, { when, action: to(`${target}$is_args$args`) });
    const hasQuery: Test = { text: [{ from: 'query' }], equals: '', not: true };
    if (!target.endsWith('?')) add(scope, { when: [hasQuery, ...when], action: to(`${target}&$args`) });
    return add(scope, { when, action: to(target.replace(/\?$/, '')) });
  }
  if (scope.place === 'server' || scope.within.includes('location'))
    throw new Untranslatable(
      'needs a path of the Ingress with rewrite-target: here it would change the choice of the route',
    );
  add(scope, {
    when,
    action: {
      kind: 'rewrite',
      path: scope.variables.text(target),
      ...(flag !== '' && { last: true }),
      ...(flag === 'break' && { break: true }),
    },
  });
  return flag === 'break' ? undefined : REROUTED;
};

function checkNetwork(network: string): void {
  const [, address = '', bits = 0] = /^([\da-f.:]+)(?:\/(\d+))?$/i.exec(network) ?? [];
  const family = isIP(address);
  if (network !== 'all' && (family === 0 || Number(bits) > (family === 4 ? 32 : 128)))
    throw new Untranslatable('needs an address, a network or "all"');
}

/** As in nginx, the first matching `allow` or `deny` decides. */
const deny: Translator = (directive, { siblings, when, phases }) => {
  const [network] = argumentsOf(directive, 1);
  checkNetwork(network);
  const allowed = siblings
    .slice(0, siblings.indexOf(directive))
    .flatMap(({ name, args }) => (name === 'allow' ? args : []));
  if (allowed.includes('all')) return { unneeded: '"allow all" comes first' };
  const tests = [...when];
  if (network !== 'all') tests.push({ source: [network] });
  if (allowed.length > 0) tests.push({ source: allowed, not: true });
  return void phases.access.push(respond(tests, 403));
};

const pass: Translator = (directive) => {
  if (!/^\w+:\/\/upstream_balancer$/.test(argumentsOf(directive, 1)[0])) throw needOf(directive.name);
  return { differs: 'the request goes on to the path of the Ingress that fits it, with all its checks' };
};

export const flowTranslators: Readonly<Record<string, Translator>> = {
  return: answer,
  rewrite,
  deny,
  allow: (directive) => checkNetwork(argumentsOf(directive, 1)[0]),
  default_type: (directive) => void argumentsOf(directive, 1),
  internal: (_, { when, phases }) => void phases.flow.unshift(respond(when, 404)),
  proxy_pass: pass,
  grpc_pass: pass,
  set(directive, { variables, when }) {
    const [name, value = ''] = argumentsOf(directive, 2);
    variables.set(name, value, when);
  },
};
