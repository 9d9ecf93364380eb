import { BlockList } from 'node:net';
import { leftOut } from './directives.ts';
import { respond } from './flow.ts';
import { Untranslatable } from './needs.ts';
import { parseNetwork } from './networks.ts';
import { argumentsOf, isServerLevel, type Scope, type Translator } from './scope.ts';

function checkNetwork(network: string): void {
  if (network !== 'all' && parseNetwork(network) === undefined)
    throw new Untranslatable('needs an address, a network or "all"');
}

function isWithin(network: string, others: readonly string[]): boolean {
  const own = parseNetwork(network);
  return others.map(parseNetwork).some((other) => {
    if (own === undefined || other?.family !== own.family || other.bits > own.bits) return false;
    const list = new BlockList();
    list.addSubnet(other.address, other.bits, other.family);
    return list.check(own.address, own.family);
  });
}

/** Whether `satisfy any` stands directly in a configuration-snippet. */
const isAnyEnough = ({ place, within, siblings }: Scope): boolean =>
  place === 'location' &&
  within.length === 0 &&
  siblings.some(({ name, args }) => name === 'satisfy' && args[0] === 'any');

/** As in nginx, the first matching `allow` or `deny` decides. */
const deny: Translator = (directive, scope) => {
  const { siblings, when, phases, spelling, surroundings } = scope;
  const [network] = argumentsOf(directive, 1);
  checkNetwork(network);
  const allowed = siblings
    .slice(0, siblings.indexOf(directive))
    .flatMap(({ name, args }) => (name === 'allow' ? args : []));
  if (allowed.includes('all')) return { unneeded: '"allow all" comes first' };
  // A login can stand in for the annotation, but not for a rule.
  if (network === 'all' && allowed.length > 0 && isAnyEnough(scope) && !surroundings.checksSource)
    return void (spelling['allow-list'] ??= allowed.join(', '));
  const tests = [...when];
  if (network !== 'all') tests.push({ source: [network] });
  if (allowed.length > 0) tests.push({ source: allowed, not: true });
  phases.access.push(respond(tests, 403));
  if (isServerLevel(scope))
    return { differs: 'it holds also where an Ingress has a list of its own, or satisfy: any' };
  return isAnyEnough(scope) ? { differs: 'a login does not lift it' } : undefined;
};

const TRUSTED = { differs: 'the header counts for the networks in settings.trustedProxies' };

/** The Lua code by which users of oauth2-proxy pass on the further cookies of a large session, without blanks. */
const FURTHER_COOKIES =
  /^(?:ifngx\.var\.\w+~=""thenngx\.header\["Set-Cookie"\]="[\w-]+="\.\.ngx\.var\.\w+\.\.ngx\.var\.auth_cookie:match\("\(;\.\*\)"\)end)+$/;

export const accessTranslators: Readonly<Record<string, Translator>> = {
  deny,
  access_by_lua_block({ name, code = '' }) {
    if (!FURTHER_COOKIES.test(code.replaceAll(/\s/g, ''))) return leftOut(name);
    return { unneeded: 'HAPTIC passes on all cookies of the auth service' };
  },
  allow: (directive) => checkNetwork(argumentsOf(directive, 1)[0]),
  satisfy(directive, scope) {
    const [mode] = argumentsOf(directive, 1);
    if (mode === 'all') return { unneeded: 'it is the default' };
    return isAnyEnough(scope) ? void (scope.spelling['satisfy'] = 'any') : leftOut('satisfy');
  },
  set_real_ip_from(directive, { siblings, surroundings: { trustedProxies = [], checksSource } }) {
    const [network] = argumentsOf(directive, 1);
    const matters = checksSource || siblings.some(({ name, block }) => name === 'deny' || block);
    if (!matters || isWithin(network, trustedProxies)) return TRUSTED;
    throw new Untranslatable(
      'needs this network in settings.trustedProxies; without it, checks see the address of the proxy',
      'weakens',
    );
  },
  real_ip_recursive: (directive) => argumentsOf(directive, 1) && TRUSTED,
  real_ip_header(directive, { within, spelling }) {
    const [name] = argumentsOf(directive, 1);
    if (name === 'proxy_protocol')
      return { differs: 'the PROXY protocol counts for the networks in settings.proxyProtocol' };
    if (within.length > 0) throw new Untranslatable('needs an Ingress of its own for this path');
    // X-Forwarded-For needs no annotation: HAPTIC reads it by default, skipping trusted proxies.
    if (name.toLowerCase() !== 'x-forwarded-for') spelling['source-header'] = name;
    return TRUSTED;
  },
  // It takes effect where proxy_set_header passes its variable on.
  auth_request_set(directive, { siblings, variables }) {
    const [variable] = argumentsOf(directive, 2);
    const why = `needs ${variable} as the whole value of a proxy_set_header, or the annotation auth-response-headers`;
    variables.spoil(variable.slice(1), new Untranslatable(why));
    if (siblings.some((other) => other !== directive && other.text.includes(variable))) return undefined;
    return { differs: 'no line of this snippet reads the variable, and no other code can' };
  },
};
