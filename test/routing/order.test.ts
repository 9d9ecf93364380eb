import type { Fixtures, Rendered } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { supportedVersions } from '../../tools/haproxy/index.ts';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { seeded } from '../random.ts';
import { ingressclasses, ingressOf } from './objects.ts';
import { serviceObject, sliceObject } from './rules.ts';
import { render, siteRenderer } from '../support/proxy.ts';
import { isSoak } from '../support/soak.ts';
import { tlsSecret } from './tls-secrets.ts';

const random = seeded();
const below = (limit: number): number => Math.floor(random() * limit);
const pick = (...texts: readonly string[]): string => texts[below(texts.length)]!;
const namespaces = ['red', 'green', 'blue'];
const named = namespaces.flatMap((namespace) => ['a', 'b', 'c'].map((name) => ({ namespace, name })));
const authority = await CertificateAuthority.create('authority');
const pair = await authority.issue({ commonName: 'all', names: ['*.shop.test'] });

/** Few hosts, paths and ages, so that there are many conflicts and ties. */
function world(): Fixtures {
  const ingresses = Array.from({ length: 500 }, (_, index) => {
    const host = below(10) === 0 ? pick('', '*.shop.test') : `h${below(80)}.shop.test`;
    const rule = `${pick('Exact', 'Prefix')} ${host}${pick('/', '/a', '/a/', '/a/b')} ${pick('a', 'b', 'c', 'gone')}`;
    const metadata = {
      namespace: namespaces[index % 3],
      creationTimestamp: `2030-01-1${below(3)}T00:00:00Z`,
    };
    const ingress = ingressOf(`app-${index}`, [rule], metadata);
    const tls = host && below(3) === 0 ? [{ hosts: [host], secretName: pick('a', 'b', 'gone') }] : [];
    return { ...ingress, spec: { ...(ingress['spec'] as object), tls } };
  });
  return {
    ingresses,
    ingressclasses,
    services: named.map(serviceObject),
    endpointslices: named.map((service) => sliceObject(service, 8000 + below(9))),
    certificates: named.map(({ namespace, name }) => tlsSecret(namespace, name, pair)),
  };
}

/** A share of the objects in random order. */
function shuffled(objects: Fixtures, share: number): Fixtures {
  const lists = Object.entries(objects).map(([watch, list]) => {
    const drawn = list.map((object) => ({ object, rank: random() })).filter(({ rank }) => rank < share);
    return [watch, drawn.toSorted((a, b) => a.rank - b.rank).map(({ object }) => object)] as const;
  });
  return Object.fromEntries(lists);
}

function outputOf({ files, plan }: Rendered): object {
  const texts = files.entries.map(({ path }) => [path, Buffer.from(files.read(path)).toString('latin1')]);
  return { texts, events: plan.events };
}

const cases = supportedVersions.flatMap((minor) => ['shared', 'strict'].map((hosts) => ({ minor, hosts })));

test.each(cases)(
  'fault 17: 500 Ingresses give equal bytes in any order, after any history: HAProxy $minor, $hosts hosts',
  async ({ minor, hosts }) => {
    const ssl = { listeners: { 'i80-tls': { bind: ':443' } }, defaultCertificate: 'red/c' };
    const config = {
      tenancy: { hosts },
      controller: { budgets: { routes: 160 } },
      settings: { accessLog: true, ssl },
    };
    const target = { listeners: { i80: { bind: ':80' } }, version: `${minor}.0`, dir: '/base' };
    const objects = world();
    const cold = await render({ config, objects }, target);
    const reasons = cold.plan.events.map(({ reason }) => reason);
    expect(reasons).toEqual(expect.arrayContaining(['RouteShadowed', 'RouteContested', 'BudgetExceeded']));
    const warm = await siteRenderer({ config }, target);
    for (let round = 0; round < (isSoak ? 20 : 1); round += 1) {
      await warm(world());
      await warm(shuffled(objects, random()));
      expect(outputOf(await warm(shuffled(objects, 1)))).toEqual(outputOf(cold));
    }
  },
);

test('fault 18, fault 84: the oldest rule keeps its host, and both objects are told', async () => {
  const ingresses = ['e', 'd', 'c', 'b', 'a'].map((namespace, day) =>
    ingressOf('app', ['Prefix shop.test/ web'], {
      namespace,
      creationTimestamp: `2030-01-1${day}T00:00:00Z`,
    }),
  );
  for (const [hosts, reason] of [
    ['shared', 'RouteShadowed'],
    ['strict', 'HostOwned'],
  ]) {
    const options = { config: { tenancy: { hosts } }, objects: { ingresses, ingressclasses } };
    const { plan } = await render(options, { listeners: {}, version: '3.4.0', dir: '/base' });
    const told = (wanted?: string) => plan.events.filter((event) => event.reason === wanted);
    expect(
      told(reason)
        .map(({ object }) => object.namespace)
        .toSorted(),
    ).toEqual(['a', 'b', 'c', 'd']);
    expect(told('RouteContested')).toMatchObject([{ object: { namespace: 'e' } }]);
    expect(told('RouteContested')[0]?.message).toMatch(
      /Ingress a\/app, Ingress b\/app, Ingress c\/app and others$/,
    );
  }
});
