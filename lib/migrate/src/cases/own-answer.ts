import type { CaseRequest, Expectation } from './case-table.ts';

/** A response in which HAPTIC deliberately differs from the ingress controller that it emulates. */
export interface OwnAnswer {
  readonly expect: Expectation;
  /** True if the test case fails on the emulated controller's response, because that response is unsafe or hides a mistake. */
  readonly isRequired: boolean;
}

type Reading = (found: string, request: CaseRequest) => Expectation;

function withHeaders({ expect }: CaseRequest, headers: Record<string, string>): Expectation {
  return { ...expect, headers: { ...expect.headers, ...headers } };
}

/** Patterns for the text in a test case's field `ours`, each with the expectation that it stands for. */
const FORMS: readonly (readonly [RegExp, Reading])[] = [
  [/^\d{3}\b/, (status) => ({ status: Number(status) })],
  [/^\/[^\s:,]*/, (path, { expect }) => ({ ...expect, path })],
  [/^https?:\/\/\S*[^\s:,]/, (location, request) => withHeaders(request, { location })],
  [/^\w+=<value>.*/, (cookie, request) => withHeaders(request, { 'set-cookie': cookie })],
  [/^any realm/, (_, request) => withHeaders(request, { 'www-authenticate': 'Basic realm="<value>"' })],
  [/^no CORS headers/, (_, { expect }) => ({ ...expect, headers: {} })],
  [/^as written/, (_, { expect }) => expect],
  [/^served/, () => ({ status: 200 })],
  [
    /^the origin instead of \*/,
    (_, request) =>
      withHeaders(request, {
        'access-control-allow-origin': new Headers(request.headers).get('origin') ?? '',
        vary: 'Origin',
      }),
  ],
];

/** Parses a test case's `ours` field, which describes HAPTIC's deliberate difference. Undefined if absent or unrecognised. */
export function ownAnswer(request: CaseRequest): OwnAnswer | undefined {
  const { ours } = request;
  if (typeof ours !== 'string') return ours && { expect: ours, isRequired: true };
  for (const [form, read] of FORMS) {
    const found = form.exec(ours)?.[0];
    if (found === undefined) continue;
    const hasEvent = ours.includes('an Event');
    return {
      expect: { ...read(found, request), ...(hasEvent && { event: '' }) },
      isRequired: hasEvent || ours.startsWith('no CORS'),
    };
  }
  return undefined;
}
