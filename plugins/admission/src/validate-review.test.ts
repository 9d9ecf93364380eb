import {
  Cancelled,
  Refused,
  Retry,
  type KubeObject,
  type Proposal,
  type ProposalAnswer,
  type ProposalOptions,
  type RenderInput,
} from '@haptic/core/contract';
import { describe, expect, test } from 'vitest';
import { validateReview } from './validate-review.ts';
import { redacted, reviewBody, reviewSchema, type ReviewRequest } from './review.ts';

const watch = {
  admission: true,
  apiVersions: ['networking.k8s.io/v1'],
  resources: 'ingresses',
  namespaces: [],
};
const object: KubeObject = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name: 'a', namespace: 'n' },
};

function request(more: object = {}): ReviewRequest {
  const resource = { group: 'networking.k8s.io', version: 'v1', resource: 'ingresses' };
  const base = { uid: 'u', operation: 'CREATE', resource, name: 'a', namespace: 'n', object };
  const review = {
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: { ...base, ...more },
  };
  return reviewSchema.parse(review).request;
}

/** What is served: the watches, and whether the object is there. */
function serving(watches: object, isHere = false): RenderInput {
  const view = { watches: Object.keys(watches), watch: () => ({ get: () => (isHere ? object : undefined) }) };
  return { config: { watchedResources: watches }, view } as unknown as RenderInput;
}

interface Asked {
  /** Null: no configuration was accepted. */
  readonly served?: RenderInput | null;
  readonly wanted?: boolean;
  readonly answer?: () => Promise<ProposalAnswer>;
  readonly signal?: AbortSignal;
}

async function ask(
  review: ReviewRequest,
  { served = serving({ web: watch }), wanted = true, answer, signal }: Asked = {},
) {
  const proposals: Proposal[] = [];
  const controller = {
    served: () => (served === null ? undefined : served),
    validateProposal: (proposal: Proposal) => {
      proposals.push(proposal);
      return answer?.() ?? Promise.resolve({ allowed: true, findings: [] } as ProposalAnswer);
    },
  };
  const interests = { isWanted: () => wanted };
  const parts = { controller, interests };
  const said = await validateReview(parts, review, signal ?? new AbortController().signal);
  return { said, proposals };
}

test.for<[string, object, readonly boolean[], readonly (boolean | undefined)[]]>([
  ['an admitted change', {}, [true, true], [true, true]],
  ['a change that a second watch denies', {}, [true, false], [false, false]],
  ['a dry run', { dryRun: true }, [true, true], [undefined, undefined]],
])('reviews learn the final answer to %s', async ([, more, answers, expected]) => {
  const outcomes: (Promise<boolean> | undefined)[] = [];
  const controller = {
    served: () => serving({ one: watch, two: watch }),
    async validateProposal(
      _: Proposal,
      _signal: AbortSignal,
      options?: ProposalOptions,
    ): Promise<ProposalAnswer> {
      const isAllowed = answers[outcomes.push(options?.admitted) - 1];
      return isAllowed ? { allowed: true, findings: [] } : { allowed: false, error: new Refused('no') };
    },
  };
  await validateReview({ controller, interests: undefined }, request(more), new AbortController().signal);
  expect(await Promise.all(outcomes.map(async (outcome) => await outcome))).toEqual(expected);
});

describe('a review', () => {
  test('is validated for the watch with admission: true', async () => {
    const { said, proposals } = await ask(request());
    expect(said).toEqual({ allowed: true });
    expect(proposals).toEqual([{ watch: 'web', object }]);
  });

  test.each([
    ['no watch asks', { web: { ...watch, admission: false } }, {}],
    ['another kind', { web: watch }, { resource: { group: '', version: 'v1', resource: 'services' } }],
    [
      'another version',
      { web: watch },
      { resource: { group: 'networking.k8s.io', version: 'v2', resource: 'ingresses' } },
    ],
    ['a namespace that is not watched', { web: { ...watch, namespaces: ['other'] } }, {}],
  ])('is not judged: %s', async (_, watches, more) => {
    const { said, proposals } = await ask(request(more), { served: serving(watches) });
    expect(said).toEqual({ allowed: true });
    expect(proposals).toEqual([]);
  });

  test('of a foreign object is no change, and of one that becomes foreign a deletion', async () => {
    expect((await ask(request(), { wanted: false })).proposals).toEqual([]);
    const { proposals } = await ask(request({ operation: 'UPDATE' }), {
      wanted: false,
      served: serving({ web: watch }, true),
    });
    expect(proposals).toEqual([{ watch: 'web', delete: { namespace: 'n', name: 'a' } }]);
  });

  test.each([
    ['labels', { labelSelector: 'app=shop' }],
    ['fields', { fieldSelector: 'metadata.name=b' }],
  ])(
    'of an object that its watch does not see by its %s is no change; of one that leaves a deletion',
    async (_, selector) => {
      const served = serving({ web: { ...watch, ...selector } });
      expect((await ask(request(), { served })).proposals).toEqual([]);
      const leaving = serving({ web: { ...watch, ...selector } }, true);
      expect((await ask(request({ operation: 'UPDATE' }), { served: leaving })).proposals).toEqual([
        { watch: 'web', delete: { namespace: 'n', name: 'a' } },
      ]);
    },
  );

  test('of an unreferenced Secret only concerns a watch that selects it by name', async () => {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: object.metadata, type: 'Opaque' };
    const resource = { group: '', version: 'v1', resource: 'secrets' };
    const secrets = { ...watch, apiVersions: ['v1'], resources: 'secrets' };
    const served = serving({
      all: secrets,
      mine: { ...secrets, fieldSelector: 'metadata.name=a' },
      other: { ...secrets, fieldSelector: 'metadata.name=b' },
      not: { ...secrets, fieldSelector: 'metadata.name!=b' },
    });
    const { said, proposals } = await ask(request({ resource, object: secret }), { served, wanted: false });
    expect(said).toEqual({ allowed: true });
    expect(proposals.map(({ watch: name }) => name)).toEqual(['mine']);
  });

  test('only concerns watches that select the object', async () => {
    const labelled = { ...object, metadata: { ...object.metadata, labels: { app: 'shop' } } };
    const served = serving({
      shop: { ...watch, labelSelector: 'app=shop', fieldSelector: 'metadata.name=a' },
      mail: { ...watch, labelSelector: 'app=mail' },
    });
    const { proposals } = await ask(request({ object: labelled }), { served });
    expect(proposals).toEqual([{ watch: 'shop', object: labelled }]);
  });

  test('of a Helm release is ignored, whatever the watch of Secrets selects', async () => {
    const secrets = { admission: true, apiVersions: ['v1'], resources: 'secrets', namespaces: [] };
    const resource = { group: '', version: 'v1', resource: 'secrets' };
    const of = (type: string): ReviewRequest =>
      request({ resource, object: { apiVersion: 'v1', kind: 'Secret', type, metadata: { name: 'a' } } });
    const served = serving({ secrets });
    expect((await ask(of('helm.sh/release.v1'), { served })).proposals).toEqual([]);
    expect((await ask(of('kubernetes.io/tls'), { served })).proposals).toHaveLength(1);
  });

  test('of a Namespace is in no namespace', async () => {
    const namespaces = {
      admission: true,
      apiVersions: ['v1'],
      resources: 'namespaces',
      namespaces: ['other'],
    };
    const resource = { group: '', version: 'v1', resource: 'namespaces' };
    const one = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'a' } };
    const { proposals } = await ask(request({ resource, namespace: 'a', object: one }), {
      served: serving({ namespaces }),
    });
    expect(proposals).toEqual([{ watch: 'namespaces', object: one }]);
  });

  test('of an object with generateName is validated with a provisional name', async () => {
    const nameless = { ...object, metadata: { generateName: 'x-', namespace: 'n' } };
    const { proposals } = await ask(request({ name: undefined, object: nameless }));
    expect(proposals).toMatchObject([{ object: { metadata: { name: 'x-(generated)', namespace: 'n' } } }]);
  });

  test('returns each warning once with its position', async () => {
    const finding = {
      judge: 'j',
      phase: 'custom',
      severity: 'warning',
      message: 'old',
      path: 'f',
      line: 3,
    } as const;
    const answer = () => Promise.resolve({ allowed: true, findings: [finding, finding] } as ProposalAnswer);
    expect((await ask(request(), { answer })).said).toEqual({ allowed: true, warnings: ['j: old (f:3)'] });
  });

  test.each([
    [
      'a verdict',
      () => Promise.resolve({ allowed: false, error: new Refused('no') } as ProposalAnswer),
      403,
      'no',
    ],
    [
      'no verdict',
      () => Promise.resolve({ allowed: false, error: new Retry('away') } as ProposalAnswer),
      503,
      'away',
    ],
    ['a failure', () => Promise.reject(new Error('broken')), 503, 'broken'],
  ])('is denied after %s', async (_, answer, code, words) => {
    const { said } = await ask(request(), { answer });
    expect(said).toMatchObject({ allowed: false, code, message: expect.stringContaining(words) as string });
  });

  test('is denied without an accepted configuration, and after the timeout', async () => {
    expect((await ask(request(), { served: null })).said).toMatchObject({
      allowed: false,
      code: 503,
    });
    const late = { answer: () => Promise.reject(new Cancelled()), signal: AbortSignal.abort() };
    expect((await ask(request(), late)).said).toMatchObject({
      code: 503,
      message: expect.stringContaining('in time') as string,
    });
  });
});

describe('the answer', () => {
  test('contains no secret, not even a truncated one', () => {
    const pem = `-----BEGIN PRIVATE KEY-----\n${'MIIE'.repeat(2_000)}\n-----END PRIVATE KEY-----`;
    const answer = redacted({ allowed: false, code: 403, message: `no: ${pem}`, warnings: [`old: ${pem}`] });
    expect(answer).toEqual({
      allowed: false,
      code: 403,
      message: 'no: [redacted PEM]',
      warnings: ['old: [redacted PEM]'],
    });
    expect(redacted({ allowed: true })).toEqual({ allowed: true });
  });

  test("respects the API server's limits for messages", () => {
    const warnings = Array.from({ length: 20 }, (_, index) => `${index} ${'x'.repeat(300)}`);
    const body = reviewBody('u', { allowed: true, warnings }) as { response: { warnings: string[] } };
    expect(body.response.warnings).toHaveLength(16);
    expect(body.response.warnings.every((text) => text.length <= 256)).toBe(true);
    expect(body.response.warnings.at(-1)).toBe('… and 5 more');
  });

  test.each([{}, { request: { uid: '' } }, { apiVersion: 'admission.k8s.io/v1beta1' }])(
    'to %j is none',
    (review) => {
      expect(
        reviewSchema.safeParse({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', ...review })
          .success,
      ).toBe(false);
    },
  );
});
