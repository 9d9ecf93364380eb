import type { HeaderEdit } from '@haptic/routing';
import { Untranslatable, type Remark } from './needs.ts';
import type { Directive } from './parse.ts';
import {
  argumentsOf,
  isServerLevel,
  noPhases,
  secondsOf,
  spellLine,
  type Scope,
  type Translator,
} from './scope.ts';
import { hasGroup, InformativeVariable } from './variables.ts';

type Side = 'request' | 'response';

const NAME = /^\w[\w.-]*$/;
const FRAMING = /^(connection|upgrade|content-length|transfer-encoding)$/i;
const ON_ERRORS = { differs: 'error responses get the header too' };

function editOf(scope: Scope, kind: 'set' | 'add', name: string, written: string): HeaderEdit {
  if (!NAME.test(name)) throw new Untranslatable('needs whole header names, without wildcards or options');
  // Join the lines: long values such as a Content-Security-Policy are often wrapped.
  const value = scope.variables.text(
    written
      .split(/[\r\n]/)
      .map((line) => line.trim())
      .join(' ')
      .trim(),
  );
  if (hasGroup(value) && scope.when.length === 0)
    throw new Untranslatable('needs an "if" with the regular expression of the group');
  return value === '' ? { kind: 'remove', name } : { kind, name, value };
}

/** Flags of the rule: `early` lets checks see a change of the request, and `inherited` marks `add_header` of a server. */
type Flags = { readonly early?: true; readonly inherited?: true };

/**
 * Translates a header directive. If that fails, a response header is skipped, but a request header makes the routes answer 503: otherwise a
 * client could send its own value of that header. One that only informs is removed instead.
 */
function edit(
  scope: Scope,
  side: Side,
  kind: 'set' | 'add',
  headers: readonly (readonly string[])[],
  { inherited, ...flags }: Flags = {},
): Remark | void {
  if (
    flags.early &&
    headers.some(([name = '', value = '']) => /^upgrade$/i.test(name) && value.trim() === '')
  )
    throw new Untranslatable(
      'needs the rule "respond 403 if $http_upgrade ~ ." to forbid WebSockets',
      headers.length > 1 ? 'closes' : 'weakens',
    );
  const wanted = headers.filter(([name = '']) => !FRAMING.test(name));
  if (wanted.length === 0) return { unneeded: 'HAProxy frames messages and passes WebSockets by itself' };
  try {
    const edits = wanted.map(([name = '', value = '']) => editOf(scope, kind, name, value));
    const action = { kind: 'headers', [side]: edits, ...flags } as const;
    scope.phases.headers.push({ when: scope.when, action, ...(inherited && { inherited }) });
  } catch (error) {
    if (!(error instanceof Untranslatable)) throw error;
    const isSpare = wanted.length === 1 && wanted[0]![0]!.toLowerCase() !== 'host';
    const informs = error instanceof InformativeVariable;
    if (side === 'response') throw new Untranslatable(error.message, 'harmless');
    if (!isSpare || !NAME.test(wanted[0]![0]!) || !(informs || scope.surroundings.isGlobal))
      throw new Untranslatable(error.message);
    edit(scope, side, 'set', [[wanted[0]![0]!]], flags);
    throw new Untranslatable(`${error.message}; pods get no such header`, informs ? 'harmless' : 'weakens');
  }
}

/** The module `headers-more` changes the request before nginx checks it. */
const flagsOf = (side: Side): Flags => (side === 'request' ? { early: true } : {});

const moreSet =
  (side: Side): Translator =>
  (directive, scope) =>
    edit(
      scope,
      side,
      'set',
      argumentsOf(directive, 1, 100).map((header) => header.split(/ ?:(.*)/s)),
      flagsOf(side),
    );

const clear =
  (side: Side, most = 100): Translator =>
  (directive, scope) =>
    edit(
      scope,
      side,
      'set',
      argumentsOf(directive, 1, most).map((name) => [name.replace(/: ?$/, '')]),
      flagsOf(side),
    );

const setForPod: Translator = (directive, scope) => {
  const [name, value = ''] = argumentsOf(directive, 2);
  if (scope.place === 'server' && scope.within.length === 0)
    return { unneeded: 'it has no effect in ingress-nginx, whose locations set their own headers' };
  if (/^x-forwarded-for$/i.test(name) && /^\$(proxy_add_x_forwarded_for|remote_addr)$/.test(value))
    return { unneeded: "HAProxy adds the client's address by itself" };
  const answered = scope.siblings.find(
    (other) => other.name === 'auth_request_set' && other.args[0] === value,
  );
  const from = /^\$upstream_http_(\w+)$/.exec(answered?.args[1] ?? '')?.[1];
  if (from === undefined || scope.within.length > 0 || !NAME.test(name))
    return edit(scope, 'request', 'set', [[name, value]]);
  spellLine(scope, 'auth-rename-headers', `${name}: ${from.replaceAll('_', '-')}`);
  // Also where no auth service is asked, the pod never gets the client's header.
  return edit(scope, 'request', 'set', [[name]]);
};

/** Whether an enclosing block adds this header. In nginx, a block's own `add_header` directives replace inherited ones. */
function isAddedOutside(name: string, { parent }: Scope): boolean {
  if (parent === undefined) return false;
  const added = parent.siblings.filter((other) => other.name === 'add_header');
  return (
    added.some(({ args }) => args[0]?.toLowerCase() === name.toLowerCase()) || isAddedOutside(name, parent)
  );
}

const hide: Translator = (directive, scope) => {
  // The removal goes first: it must affect only the pod's header, not one that the snippet adds.
  const hidden = noPhases();
  const remark = clear('response', 1)(directive, { ...scope, phases: hidden });
  scope.phases.headers.unshift(...hidden.headers);
  return remark;
};

const PROTECTING_HEADERS =
  /content-security-policy|x-frame-options|strict-transport-security|x-content-type-options|cross-origin-/i;

/** Whether a directive hides a header of responses, or sets one that protects browsers. */
export function protectsResponse({ name, text }: Directive): boolean {
  if (!Object.hasOwn(responseHeaderTranslators, name)) return false;
  return /clear|hide/.test(name) || PROTECTING_HEADERS.test(text);
}

export const requestHeaderTranslators: Readonly<Record<string, Translator>> = {
  more_set_input_headers: moreSet('request'),
  more_clear_input_headers: clear('request'),
  proxy_set_header: setForPod,
  grpc_set_header: setForPod,
};

export const responseHeaderTranslators: Readonly<Record<string, Translator>> = {
  more_set_headers: moreSet('response'),
  more_clear_headers: clear('response'),
  proxy_hide_header: hide,
  grpc_hide_header: hide,
  fastcgi_hide_header: hide,
  add_header(directive, scope) {
    const [name, value = '', always] = argumentsOf(directive, 2, directive.args[2] === 'always' ? 3 : 2);
    if (/^(?:\$upstream_cache_status)?$/.test(value)) return { unneeded: 'nginx adds no empty header' };
    const kind = /^content-type$/i.test(name) || isAddedOutside(name, scope) ? 'set' : 'add';
    const flags: Flags = isServerLevel(scope) && kind === 'add' ? { inherited: true } : {};
    return (
      edit(scope, 'response', kind, [[name, value]], flags) ?? (always === undefined ? ON_ERRORS : undefined)
    );
  },
  expires(directive, scope) {
    const time = argumentsOf(directive, 1, 2).join(' ');
    if (time === 'off') return { unneeded: 'it is the default' };
    const value = /^(epoch$|-)/.test(time)
      ? 'no-cache'
      : `max-age=${secondsOf(time === 'max' ? '10y' : time)}`;
    scope.phases.headers.unshift({
      when: scope.when,
      action: { kind: 'headers', response: [{ kind: 'set', name: 'Cache-Control', value }] },
    });
    return { differs: 'sets Cache-Control without Expires, on error responses too' };
  },
};
