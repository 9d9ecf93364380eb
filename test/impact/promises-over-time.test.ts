import { DELETION_REVIEW, type KubeObject } from '@haptic/core/contract';
import { beforeAll, describe, expect, test } from 'vitest';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { gateway, object, route, to } from '../support/gateway-objects.ts';
import { ingress, service } from '../support/objects.ts';
import { promise, PromiseSite } from './promise-site.ts';

const POLL = { timeout: 120_000, interval: 100 };
const TOGETHER =
  /^denied: promise: together with another change of this moment, the change breaks HAProxyPromise shop\//;
const services = ['web', 'next'].map((name) => service(name, { namespace: 'shop' }));

const rule = (site: string, name: string, paths: Record<string, string>, annotations = {}) =>
  ingress(`${site}-${name}`, {
    namespace: 'shop',
    host: `${site}.test`,
    paths,
    annotations,
    metadata: { creationTimestamp: '2020-01-01T00:00:00Z' },
  });

/** Two rules lead /cart to the promised Service, so either may change. */
function shop(site: string) {
  return {
    objects: [rule(site, 'home', { '/': 'web' }), rule(site, 'cart', { '/cart': 'web' })],
    promised: promise(`shop/${site}`, { [`http://${site}.test/cart`]: { service: 'web' } }),
    home: rule(site, 'home', { '/': 'next' }),
    cart: rule(site, 'cart', { '/basket': 'web' }),
  };
}

forEachVersion(({ binary: haproxy }) => {
  describe('changes at the same moment', () => {
    const BURST = Array.from({ length: 12 }, (_, index) => `burst${index}`);
    const SITES = ['row', 'stored', 'dry', 'denied', 'past', 'gone', 'many', 'same', 'slow', ...BURST];
    let running: PromiseSite;
    const propose = (one: KubeObject) => running.propose(one, { isReal: true });
    beforeAll(async () => {
      const objects = [
        ...services,
        ...SITES.map(shop).flatMap((one) => [...one.objects, one.promised]),
        ...shop('new').objects,
        gateway('shop/main', [{ port: 8081 }]),
        route('shop/gate', [to('web')], { hostnames: ['gate.test'] }),
        promise('shop/gate', { 'http://gate.test:8081/later': { service: 'web' } }),
      ];
      running = await PromiseSite.start({ haproxy, objects });
    });

    test('a change counts from its admission, before a watch shows it', async () => {
      const { home, cart, objects } = shop('row');
      expect(await propose(home)).toBe('admitted');
      expect(await running.propose(cart)).toMatch(TOGETHER);
      expect(await propose(cart)).toMatch(TOGETHER);
      running.put(home);
      running.put(objects[0]!);
      expect(await propose(cart)).toBe('admitted');
    });

    test('of each pair in one burst, exactly one is admitted', async () => {
      const pairs = BURST.map(shop).map(({ home, cart }) => Promise.all([home, cart].map(propose)));
      for (const answers of await Promise.all(pairs))
        expect(answers.toSorted()).toEqual(['admitted', expect.stringMatching(TOGETHER)]);
    });

    test('a change that is stored during the validation counts, as one that another replica admitted', async () => {
      const { home, cart } = shop('stored');
      const answer = propose(cart);
      running.put(home);
      expect(await answer).toMatch(TOGETHER);
    });

    test('a change that touches no host by itself counts', async () => {
      const policy = object('HAProxyRoutePolicy', 'shop/later', {
        targetRefs: [{ kind: 'HTTPRoute', name: 'later' }],
        allow: ['10.0.0.0/8'],
      });
      const matches = [{ path: { type: 'PathPrefix', value: '/later' } }];
      const later = route('shop/later', [{ ...to('web'), matches }], { hostnames: ['gate.test'] });
      expect(await running.propose(later)).toBe('admitted');
      expect(await propose(policy)).toBe('admitted');
      expect(await propose(later)).toMatch(TOGETHER);
    });

    test('a promise binds from its admission', async () => {
      expect(await propose(shop('new').promised)).toBe('admitted');
      expect(await propose(rule('new', 'cart', { '/cart': 'next' }))).toMatch(TOGETHER);
    });

    test('an admitted deletion counts', async () => {
      const { home, objects } = shop('gone');
      const { controller } = running;
      const deletion = {
        served: controller.served()!,
        watches: ['ingresses'],
        object: objects[1]!,
        isForced: false,
        deadlineMs: 240_000,
        admitted: Promise.resolve(true),
      };
      await controller.host
        .use(DELETION_REVIEW)
        .review(deletion, { add: (one) => expect.unreachable(one.message) }, new AbortController().signal);
      expect(await propose(home)).toMatch(TOGETHER);
    });

    test('a dry run does not count', async () => {
      const { home, cart } = shop('dry');
      expect(await running.propose(home)).toBe('admitted');
      expect(await propose(cart)).toBe('admitted');
    });

    test('a change waits for the answer to an earlier one of its host, and to no other', async () => {
      const { home, cart } = shop('denied');
      const end = Promise.withResolvers<boolean>();
      expect(await running.propose(home, { admitted: end.promise })).toBe('admitted');
      const answer = propose(cart);
      const other = await propose(shop('slow').cart);
      end.resolve(false);
      expect(other).toBe('admitted');
      expect(await answer).toBe('admitted');
    });

    test('a change that is about to be denied hides no other conflict', async () => {
      const { cart } = shop('many');
      expect(await propose(cart)).toBe('admitted');
      const rivals = Array.from({ length: 10 }, (_, index) =>
        ingress(`rival-${index}`, {
          namespace: 'shop',
          host: 'many.test',
          paths: { '/cart': 'next' },
          metadata: { creationTimestamp: '2099-01-01T00:00:00Z' },
        }),
      );
      for (const answer of await Promise.all(rivals.map(propose))) expect(answer).toMatch(TOGETHER);
    });

    test('a write that changes nothing is not kept, unless it undoes another', async () => {
      const { home, cart, objects } = shop('same');
      const unanswered = Promise.withResolvers<boolean>();
      expect(await running.propose(structuredClone(objects[0]!), { admitted: unanswered.promise })).toBe(
        'admitted',
      );
      expect(await propose(home)).toBe('admitted');
      expect(await propose(structuredClone(objects[0]!))).toBe('admitted');
      expect(await propose(cart)).toBe('admitted');
      unanswered.resolve(false);
    });

    test('a request that stops holding past admission gets one Event', async () => {
      const { home, cart } = shop('past');
      await expect.poll(() => running.condition('past'), POLL).toMatch(/^True/);
      running.put(home);
      running.put(cart);
      await expect.poll(() => running.condition('past'), POLL).toMatch(/^False Broken/);
      expect(running.events).toMatchObject([
        {
          regarding: { kind: 'HAProxyPromise', name: 'past' },
          reason: 'PromiseBroken',
          note: 'it does not hold any more: GET http://past.test/cart: expected Service web, found Service next',
        },
      ]);
    });
  });

  test('after a restart, a config that a promise has refused is still refused, and objects are still served', async () => {
    const { objects: rules, promised, home } = shop('shop');
    const [objects, state] = [[...services, ...rules, promised], new Map<string, string>()];
    const config = {
      templateSnippets: { 'frontend-before-own': { template: 'http-request deny if { path_beg /cart }\n' } },
    };
    const first = await PromiseSite.start({ haproxy, objects, state });
    expect(await first.configure(config)).toMatch(/breaks HAProxyPromise shop\/shop/);
    await first.stop();

    const second = await PromiseSite.start({ haproxy, objects, state, config });
    await expect
      .poll(() => second.controller.status().problem?.message, POLL)
      .toMatch(/breaks HAProxyPromise shop\/shop/);
    // Each start makes another self-signed certificate.
    const filesOf = ({ render }: PromiseSite) =>
      render.rendered.files.entries.filter(({ kind }) => kind !== 'certificate');
    expect(filesOf(second)).toEqual(filesOf(first));
    second.put(home);
    await expect.poll(() => filesOf(second), POLL).not.toEqual(filesOf(first));
    expect(await second.configure({ ...config, promises: { override: ['*'] } })).toBe('accepted');
  });
}, versionsOfOwnLogic);
