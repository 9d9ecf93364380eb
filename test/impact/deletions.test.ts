import { DELETION_REVIEW, type DeletionReview, type KubeObject } from '@haptic/core/contract';
import { beforeAll, expect, test } from 'vitest';
import { Deletions, MOST_OPEN } from '../../plugins/admission/src/review-deletion.ts';
import { reviewedWatches } from '../../plugins/impact/src/deletions.ts';
import { pluralOf } from '../../plugins/source-file/src/objects/kinds.ts';
import { haproxyBinary } from '../../tools/haproxy/index.ts';
import { gateway, gatewayClass, object, route, to } from '../support/gateway-objects.ts';
import { ingress, kubeObject, service } from '../support/objects.ts';
import { promise, PromiseSite } from './promise-site.ts';

const site = (namespace: string, name: string, path: string, annotations = {}) =>
  ingress(name, { namespace, host: `${namespace}.test`, paths: { [path]: 'web' }, annotations });
const strict = (one: KubeObject): KubeObject => ({
  ...one,
  spec: { ...(one['spec'] as object), denyDeletions: true },
});
const annotated = (one: KubeObject, key: string): KubeObject => ({
  ...one,
  metadata: { ...one.metadata, annotations: { [key]: 'yes' } },
});

const web = { service: 'web' };
const home = site('shop', 'home', '/');
const admin = site('shop', 'admin', '/admin', { 'haproxy-haptic.org/allow-list': '10.0.0.0/8' });
const shared = gateway('edge/main', [{ port: 8081, allowedRoutes: { namespaces: { from: 'All' } } }]);
const gate = route('shop/gate', [to('web')], {
  hostnames: ['gate.test'],
  parentRefs: [{ namespace: 'edge', name: 'main' }],
});
const policy = object('HAProxyRoutePolicy', 'shop/gate', {
  targetRefs: [{ kind: 'HTTPRoute', name: 'gate' }],
  allow: ['10.0.0.0/8'],
});
const [ofBlog, ofPast, ofFree] = ['blog', 'past', 'free'].map((name) => site(name, 'home', '/')) as [
  KubeObject,
  KubeObject,
  KubeObject,
];
const unused = service('unused', { namespace: 'shop' });
const kept = strict(
  promise('shop/kept', {
    'http://shop.test/': web,
    'http://shop.test/admin': { refused: true },
    'http://gate.test:8081/': { refused: true },
  }),
);

let running: PromiseSite;
const validated: string[] = [];
beforeAll(async () => {
  running = await PromiseSite.start({
    haproxy: await haproxyBinary('3.4'),
    config: { promises: { override: ['free/*'] } },
    objects: [
      ...['shop', 'blog', 'past', 'free'].map((namespace) => service('web', { namespace })),
      gatewayClass,
      home,
      admin,
      shared,
      gate,
      policy,
      ofBlog,
      ofPast,
      ofFree,
      unused,
      kept,
      promise('blog/lenient', { 'http://blog.test/': web }),
      strict(promise('past/kept', { 'http://past.test/': web })),
      strict(promise('free/kept', { 'http://free.test/': web })),
    ],
  });
  const { review, judged } = running.controller.host.hooks;
  review.tap('own', () => void validated.push('review'));
  judged.tap('own', (_plan, _verdict, { caller }) => void (caller !== 'reconcile' && validated.push(caller)));
}, 120_000);

function deletions(review?: DeletionReview['review'], meanwhile = (): void => {}): Deletions {
  const { controller, log } = running;
  const shipped = controller.host.use(DELETION_REVIEW);
  return new Deletions({
    controller,
    log,
    async namespace(name) {
      if (name !== 'past') throw new Error('forbidden');
      return kubeObject(
        'v1',
        'Namespace',
        name,
        {},
        { metadata: { deletionTimestamp: '2030-01-01T00:00:00Z' } },
      );
    },
    deadlineMs: 240_000,
    clock: { sleep: async () => meanwhile() },
    review: () => ({ ...shipped, ...(review && { review }) }),
  });
}

async function answer(
  oldObject: KubeObject,
  by = deletions(),
  signal = new AbortController().signal,
): Promise<string> {
  const [version = '', group = ''] = oldObject.apiVersion.split('/').toReversed();
  const { name, namespace } = oldObject.metadata;
  const resource = { group, version, resource: pluralOf(oldObject.kind) };
  const request = {
    uid: 'u',
    operation: 'DELETE',
    dryRun: true,
    resource,
    name,
    namespace,
    oldObject,
  } as Parameters<Deletions['answer']>[0];
  const { allowed, message, warnings = [] } = await by.answer(request, signal);
  return allowed ? ['admitted', ...warnings].join(': ') : `denied: ${message}`;
}

const DENIED = /^denied: promise: the change breaks HAProxyPromise shop\/kept: /;
const WARNED = /^admitted: promise: the change breaks HAProxyPromise /;
const SILENT = /^admitted$/;

test.for<readonly [string, KubeObject, RegExp]>([
  ['an Ingress', home, DENIED],
  ['an Ingress whose path falls to one without a guard', admin, DENIED],
  ['a route', gate, DENIED],
  ['a policy with a guard', policy, DENIED],
  ['a Service', service('web', { namespace: 'shop' }), DENIED],
  [
    'an Ingress that accepts the loss of its requests',
    annotated(home, 'impact.haproxy-haptic.org/accept-deletion'),
    DENIED,
  ],
  ['an Ingress of a Helm release', annotated(home, 'meta.helm.sh/release-name'), WARNED],
  [
    'an Ingress of Flux',
    { ...home, metadata: { ...home.metadata, labels: { 'kustomize.toolkit.fluxcd.io/name': 'shop' } } },
    WARNED,
  ],
  ['a hook of Helm', annotated(home, 'helm.sh/hook'), WARNED],
  ['an Ingress under a promise without denyDeletions', ofBlog, WARNED],
  ['an Ingress under an overridden promise', ofFree, WARNED],
  [
    "another namespace's Gateway",
    shared,
    /^admitted: promise: the change breaks a promise of another namespace about gate\.test$/,
  ],
  ['an Ingress of a terminating namespace', ofPast, SILENT],
  ['a Service that no route names', unused, SILENT],
  ['an object that the controller lacks', site('shop', 'gone', '/'), SILENT],
  ['the promise', kept, SILENT],
])('the deletion of %s', { timeout: 120_000 }, async ([, deleted, expected]) => {
  expect(await answer(deleted)).toMatch(expected);
  expect(validated, 'neither validators nor the hook "review" see it').toEqual([]);
});

test('a move to another class counts as a deletion', { timeout: 120_000 }, async () => {
  expect(await running.propose(home, { deletes: true })).toMatch(/^denied/);
  expect(await running.propose(ofBlog, { deletes: true })).toMatch(/^warned/);
});

test('the reviewed kinds follow the watches that admission validates', () => {
  const { watchedResources } = running.render.input.config;
  expect(reviewedWatches({ watchedResources }).toSorted().join(' ')).toBe(
    'gateways grpcroutes haproxyroutepolicies httproutes ingresses listenersets referencegrants services tcproutes tlsroutes udproutes',
  );
  const all = (admission: boolean) =>
    reviewedWatches({
      watchedResources: Object.fromEntries(
        Object.entries(watchedResources).map(([name, one]) => [name, { ...one, admission }]),
      ),
    });
  expect(all(false)).toEqual([]);
  expect(all(true).join()).not.toMatch(/secrets|certificates|slices|namespaces|promises/i);
});

test('a deletion is admitted if its review fails, takes too long, or finds no room', async () => {
  const unchecked = 'admitted: the effects of this deletion were not checked: ';
  const failing = deletions(() => Promise.reject(new Error('a bug')));
  expect(await answer(home, failing)).toBe(`${unchecked}the controller's log has the reason`);
  const stop = new AbortController();
  const hanging = deletions(() => new Promise(() => {}));
  const waiting = Array.from({ length: MOST_OPEN }, () => answer(home, hanging, stop.signal));
  expect(await answer(home, hanging)).toBe(`${unchecked}too many wait`);
  stop.abort();
  expect(new Set(await Promise.all(waiting))).toEqual(new Set([`${unchecked}there was no time`]));
  expect(await answer(home, hanging, stop.signal)).toBe(`${unchecked}there was no time`);
});

test('each of many deletions at once gets its own answer', { timeout: 120_000 }, async () => {
  const by = deletions();
  const all = Array.from({ length: MOST_OPEN }, (_, index) => (index % 2 === 0 ? home : unused));
  const answers = await Promise.all(all.map((one) => answer(one, by)));
  answers.forEach((text, index) => expect(text).toMatch(index % 2 === 0 ? DENIED : SILENT));
});

test('a denial does not rest on a promise whose deletion arrives late', { timeout: 120_000 }, async () => {
  const going = { ...kept, metadata: { ...kept.metadata, deletionTimestamp: '2030-01-01T00:00:00Z' } };
  expect(
    await answer(
      home,
      deletions(undefined, () => running.put(going)),
    ),
  ).toMatch(WARNED);
  running.put(kept);
  const stop = new AbortController();
  expect(
    await answer(
      home,
      deletions(undefined, () => stop.abort()),
      stop.signal,
    ),
  ).toMatch(DENIED);
});

test('a deletion sees the changes before it', { timeout: 120_000 }, async () => {
  running.put(site('shop', 'next', '/'));
  expect(await answer(home)).toMatch(SILENT);
});
