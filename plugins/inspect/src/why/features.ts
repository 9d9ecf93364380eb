import { redactText } from '@haptic/core/contract';
import {
  describeFeatures,
  forwardedPath,
  keyHeaderOf,
  loginPath,
  type Features,
  type Route,
  type Target,
  type Text,
} from '@haptic/routing';
import { withoutValues } from '../feature-words.ts';
import { serverPath } from './readings.ts';
import { answer, type Ending, type Trace } from './trace.ts';

const LONGEST_VALUE = 200;

const SNIPPET_DOUBT = 'a rule in the snippet of the backend may answer first';

/** Adds each feature of a route, such as auth, to the trace, and returns them. For invalid ones, returns `{ closed: reason }`. */
export function noteFeatures(trace: Trace, route: Route, target: Target): Features {
  const described = describeFeatures(route, target);
  for (const { name, value, doubt } of described) {
    const shown = redactText(name.startsWith('backend.') ? JSON.stringify(withoutValues(value)) : value);
    const text = name.endsWith('snippet')
      ? name
      : `${name}${name.startsWith('backend.') ? '' : ':'} ${shown.slice(0, LONGEST_VALUE)}${shown.length > LONGEST_VALUE ? '…' : ''}`;
    if (!trace.steps.some((step) => step.text === text)) trace.step('feature', text);
    if (name === 'backend.snippet') trace.doubts.add(SNIPPET_DOUBT);
    if (doubt !== undefined) trace.doubts.add(doubt);
  }
  return described[0]?.name === 'closed'
    ? { closed: redactText(described[0].value) }
    : { ...route.features, ...target.features };
}

/** The response of a feature that HAProxy evaluates before the HTTPS redirect, if one applies. */
export function earlyAnswer(
  trace: Trace,
  { plainOnly, appRoot, maxBody, cors, redirect }: Features,
): Ending | undefined {
  if (plainOnly && trace.request.scheme === 'https') return answer(404, 'the route is for plain HTTP only');
  if (appRoot !== undefined && /^\/+$/.test(forwardedPath(trace.path)))
    return redirected(trace, 302, appRoot);
  if (maxBody?.bytes && Number(trace.header('content-length')) > maxBody.bytes)
    return answer(413, `the body is larger than ${maxBody.bytes} bytes`);
  if (cors !== undefined && trace.request.method === 'OPTIONS') {
    const { preflight = 'standard' } = cors;
    const isStandard = trace.header('origin') && trace.header('access-control-request-method');
    if (preflight === 'all' || (preflight === 'standard' && isStandard))
      return answer(204, 'HAProxy answers the preflight of CORS');
    if (preflight === 'allowed') trace.doubts.add('an origin that "cors" allows gets 204');
  }
  return redirect && redirected(trace, redirect.status, redirect.location);
}

/** The response to a request without credentials. Passwords, keys and tokens are never checked, which would allow guessing them. */
export function missingPassword(
  trace: Trace,
  { basicAuth, satisfy, apiKey, jwt, oidc }: Features,
): Ending | undefined {
  const lacks = (header: string | undefined) => header && trace.header(header.toLowerCase()) === undefined;
  if (basicAuth && lacks('authorization') && satisfy !== 'any')
    return answer(401, 'the route needs a password');
  if (apiKey && lacks(keyHeaderOf(apiKey))) return answer(401, 'the route needs an API key');
  if (jwt && lacks(jwt.header ?? 'authorization')) return answer(401, 'the route needs a token');
  if (oidc && lacks('cookie') && !trace.path.startsWith(`${loginPath(oidc)}/`))
    return answer(
      trace.header('accept')?.includes('text/html') ? 302 : 401,
      'the route needs a session; browsers are sent to sign in',
    );
  return undefined;
}

/** Describes a redirect. Variables that the request does not determine are shown as `{name}`. */
function redirected(trace: Trace, status: number, text: Text): Ending {
  const { request, host, query } = trace;
  const search = query && `?${query}`;
  const known: Readonly<Record<string, string>> = {
    scheme: request.scheme,
    host,
    query,
    search,
    uri: serverPath(trace) + search,
  };
  const parts = typeof text === 'string' ? [text] : text;
  const location = parts
    .map((part) =>
      typeof part === 'string' ? part : ((part.escape ? undefined : known[part.from]) ?? `{${part.from}}`),
    )
    .join('');
  return { ...answer(status, `redirects to ${location}`), location };
}
