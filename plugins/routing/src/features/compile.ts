import { encodeText } from '../condition.ts';
import { callOf, type Call } from './callee.ts';
import type { Features } from './model.ts';
import { programOf, type Program } from './program.ts';
import { featuresProblem } from './schema.ts';

/** The compiled form of features. It does not depend on the route, so routes can share it. */
export interface CompiledFeatures {
  readonly features: Features;
  readonly program: Program;
  readonly protects: boolean;
  /** One letter for each group of rules in the library `features` that a request has to run. */
  readonly flags: string;
  /** `<program>|<largest body>|<HSTS>` */
  readonly fields: string;
  /** The servers that get requests besides the route's targets. */
  readonly calls: readonly (Call & { readonly role: string })[];
}

type Result = CompiledFeatures | { readonly problem: string };

/** Limits a program to about 1 MB, because each thread of HAProxy parses it at its first request. */
const mostParts = 80;
/** HAProxy cannot see more of a body before it forwards the request. */
const bufferBytes = 15 * 1024;

const has =
  (...names: readonly (keyof Features)[]) =>
  (features: Features) =>
    names.some((name) => features[name] !== undefined);
const editsResponses = has(
  'cors',
  'rules',
  'responseHeaders',
  'locationRewrite',
  'cookieDomain',
  'cookiePath',
);
const replacesErrors = has('errorService', 'errorPages');
const answersEarly = has('sourceHeader', 'appRoot', 'redirect', 'capture', 'plainBackend', 'wafApplication');

/** Whether the host of the route has to refuse ambiguous paths. */
export const protects = (features: Features): boolean =>
  restricts(features) ||
  features.rules?.some(({ action }) => action.kind === 'respond' && action.status >= 400) === true;
const restricts = has('closed', 'limits', 'deny', 'allow', 'externalAuth', 'basicAuth');

/** When each flag letter is set. The library `features` has an ACL for each letter. */
const flags = Object.entries<(features: Features) => boolean>({
  A: (features) => answersEarly(features) || editsResponses(features) || replacesErrors(features),
  B: needsBody,
  C: countsBody,
  D: ({ waf }) => waf === 'deny',
  E: replacesErrors,
  H: ({ plainOnly }) => plainOnly === true,
  K: has('backoff'),
  L: has('limits'),
  M: (features) => countsBody(features) && features.maxBody!.bytes < bufferBytes,
  P: ({ proxyHeaders }) => proxyHeaders === true,
  Q: ({ accessLog }) => accessLog === false,
  R: has(
    'rules',
    'fallback',
    'deny',
    'allow',
    'externalAuth',
    'basicAuth',
    'rewrites',
    'requestHeaders',
    'mirrors',
    'bandwidth',
  ),
  S: has('httpsRedirect'),
  T: ({ httpsRedirect }) => httpsRedirect?.when === 'always',
  W: has('waf'),
  Z: (features) =>
    editsResponses(features) ||
    (features.externalAuth?.cookies ?? features.externalAuth?.protocol) !== undefined,
});

function countsBody({ maxBody }: Features): boolean {
  return maxBody !== undefined && maxBody.declaredOnly !== true && maxBody.bytes > 0;
}

function needsBody({ bufferRequest, mirrors = [], externalAuth, backoff }: Features): boolean {
  return (
    bufferRequest === true ||
    backoff !== undefined ||
    mirrors.some(({ body }) => body !== false) ||
    (externalAuth?.maxBody ?? 0) > 0
  );
}

const byIdentity = new WeakMap<Features, Result>();
/** A cache of recent small results, since many objects have equal features. */
const byContent = new Map<string, Result>();

export function compileFeatures(features: Features): Result {
  let result = byIdentity.get(features);
  if (result === undefined) {
    const content = JSON.stringify(features);
    result = byContent.get(content) ?? compile(features);
    if (byContent.size >= 256) byContent.clear();
    if (content.length < 8192) byContent.set(content, result);
    byIdentity.set(features, result);
  }
  return result;
}

function compile(features: Features): Result {
  const problem = featuresProblem(features);
  if (problem !== undefined) return { problem };
  const program = programOf(features);
  if (program.entries.length > mostParts) return { problem: 'its features take more than 1 MB together' };
  const { maxBody, hsts } = features;
  return {
    features,
    program,
    protects: protects(features),
    flags: flags.map(([letter, applies]) => (applies(features) ? letter : '')).join(''),
    fields: [program.id, maxBody?.bytes, hsts === '' ? '-' : encodeText(hsts ?? '')].join('|'),
    calls: callsOf(features),
  };
}

function callsOf({
  externalAuth,
  mirrors = [],
  fallback,
  plainBackend,
  errorService,
}: Features): CompiledFeatures['calls'] {
  const callees = [
    ['auth service', externalAuth?.to],
    ['fallback', fallback && { backend: fallback }],
    ['Service', plainBackend && { backend: plainBackend }],
    ['error service', errorService],
    ...mirrors.map(({ to }) => ['mirror', to] as const),
  ] as const;
  return callees.filter(([, callee]) => callee).map(([role, callee]) => ({ ...callOf(callee!)!, role }));
}
