import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  OPERATION_NAMES,
  chunksOf,
  Refused,
  rowChunksOf,
  rowsOf,
  type Rendered,
  type RenderPlan,
} from '@haptic/core/contract';
import { fakeClock, fixtureView } from '@haptic/core/fakes';
import { deepFreeze } from '@haptic/core/tools';
import { Renderer } from '@haptic/renderer';
import { diff, NOTHING_RETAINED, PlanMemo, retainProfiles, withEndpoints } from '@haptic/renderer/plan';
import { compileTemplates, templateConfig } from '../../plugins/renderer/src/testing/templates.ts';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { sliceObject } from '../routing/rules.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { isSoak } from '../support/soak.ts';
import { ingressClass } from '../support/objects.ts';
import { attempt, outcomeOf } from './outcome.ts';
import { site, sites, withModels } from './sites.ts';

const pairs = await Promise.all(
  ['a', 'b'].map(async (name) => (await CertificateAuthority.create(name)).pair),
);

const MAIN = `{% section "defaults" %}
defaults base
{% for r in data.routes %}
{% memo r %}
{% if r.directive %}
    {{ r.directive | raw }}
{% endif %}
{% endmemo %}
{% endfor %}
{% endsection %}
{% profiles %}
{% for r in data.routes %}
{% memo r %}
{% if r.section %}
{% section r.section + r.name %}
defaults {{ r.key | word }}
{% endsection %}
{% endif %}
{% backend {name: r.name, from: r.from, servers: r.servers, objects: r.objects} %}
    retries {{ r.retries }}
{% entry "ordered", r.key, r.value %}
{% if r.secret %}{% cert r.name, r.secret %}{% endif %}
{% crt "https", r.certificate, "ca-file " + files.put("ca", "shared", r.ca), r.filter %}
{% endbackend %}
{% if r.warning %}{% do warn(r.objects, "Seen", r.warning) %}{% endif %}
{% endmemo %}
{% endfor %}
{% entries "sorted", data.routes %}`;

const serversAt = (port: number) => [{ name: 'pod', address: '127.0.0.1', port }];

/** Deviations from a plain route. The second half is refused, always or together with other routes. */
const VARIANTS: readonly object[] = [
  {},
  { servers: serversAt(81) },
  { servers: serversAt(82), value: 'ü' },
  { retries: 2 },
  { retries: 3, warning: 'careful' },
  { objects: { kind: 'Ingress', name: 'other' }, warning: 'careful' },
  { secret: tlsSecret('default', 'renewed', pairs[1]!) },
  { filter: 'host-1' },
  { section: 'named defaults ' },
  { section: 'plain ' },
  { directive: 'balance source' },
  { certificate: 'app-1' },
  { secret: null },
  { key: 'host-1' },
  { key: 'app-2', section: 'plain ' },
  { name: 'app-1' },
  { from: 'host-1' },
  { ca: pairs[1]!.cert },
  { servers: serversAt(0) },
  { value: '\n' },
];

function route(id: number, variant: object = {}): object {
  const [name, key] = [`app-${id}`, `host-${id}`];
  const tls = {
    certificate: name,
    filter: key,
    secret: tlsSecret('default', name, pairs[0]!),
    ca: pairs[0]!.cert,
  };
  const backend = {
    name,
    from: 'base',
    retries: 1,
    servers: serversAt(80),
    objects: { kind: 'Ingress', name },
  };
  return deepFreeze({ key, value: name, ...backend, ...tls, ...variant });
}

const edit = fc.record({
  kind: fc.constantFrom('put', 'put', 'put', 'remove', 'move'),
  id: fc.oneof(fc.nat(8), fc.nat(200)),
  to: fc.nat(200),
  variant: fc.oneof(fc.nat(2), fc.nat(VARIANTS.length - 1)),
});
type Edit = typeof edit extends fc.Arbitrary<infer T> ? T : never;
type Routes = readonly (readonly [id: number, route: object])[];

function edited(routes: Routes, { kind, id, to, variant }: Edit): Routes {
  const at = routes.findIndex(([known]) => known === id);
  const fresh = [id, route(id, VARIANTS[variant])] as const;
  const place = to % (routes.length + 1);
  if (at === -1) return routes.toSpliced(place, 0, fresh);
  if (kind === 'put') return routes.with(at, fresh);
  return routes.toSpliced(at, 1).toSpliced(place, 0, ...(kind === 'move' ? [routes[at]!] : []));
}

function renderer(main: string, haproxyVersion: string) {
  const data = { routes: [] as object[] };
  const set = { main, data, maps: { sorted: {}, spares: {}, ordered: { match: 'sub' as const } } };
  const config = templateConfig(set);
  const made = new Renderer(() => compileTemplates(set), fakeClock());
  made.prepare(config, []);
  const input = {
    config,
    view: fixtureView({}, {}),
    fleet: { haproxyVersion, paths: { base: '/', workerSocket: '/w' } },
  };
  return (routes: Routes, carried: object = {}) => {
    data.routes = routes.map(([, one]) => one);
    return made.render(
      { ...input, ...carried },
      { signal: new AbortController().signal, caller: 'reconcile' },
    );
  };
}

const stored = (plan: RenderPlan) => JSON.parse(JSON.stringify(plan)) as RenderPlan;
const copied = (one: Rendered): Rendered => ({ ...one, plan: stored(one.plan), files: { ...one.files } });
const RUNS = isSoak ? 10 : 1;

it.each([
  ['3.4.0', 5, 15],
  ['3.2.0', 5, 15],
  ['3.4.0', 150, 1],
])(
  'on %s with %i routes a render equals a first one without memos, after any edits and refusals',
  { timeout: 300_000 },
  async (version, count, runs) => {
    const pod = { name: 'pod', haproxyVersion: version, ops: OPERATION_NAMES };
    const step = fc.record({ edits: fc.array(edit, { minLength: 1, maxLength: 3 }), isTrial: fc.boolean() });
    const property = fc.asyncProperty(fc.array(step, { minLength: 10, maxLength: 10 }), async (steps) => {
      const [warm, memo] = [renderer(MAIN, version), new PlanMemo()];
      let live: Routes = Array.from({ length: count }, (_, id) => [id, route(id)]);
      let last = await warm(live);
      let retention = NOTHING_RETAINED;
      for (const { edits, isTrial } of steps) {
        const routes = edits.reduce(edited, live);
        const [before, retainedProfiles] = [copied(last), retention.profiles];
        const cold = renderer(MAIN.replaceAll(/\{% (memo r|endmemo) %\}/g, '{# #}'), version);
        const expected = await attempt(() => cold(routes, { current: before.plan, retainedProfiles }));
        const found = await attempt(() => warm(routes, { current: last.plan, retainedProfiles }));
        expect(outcomeOf(found)).toEqual(outcomeOf(expected));
        if (found instanceof Refused || expected instanceof Refused) continue;
        const next = copied(expected);
        expect(diff({ next: found.plan, pod: { ...pod, baseline: last.plan } })).toEqual(
          diff({ next: next.plan, pod: { ...pod, baseline: before.plan } }),
        );
        expect(outcomeOf(withEndpoints(last, found, memo) ?? last)).toEqual(
          outcomeOf(withEndpoints(before, next, new PlanMemo()) ?? before),
        );
        expect(retainProfiles(retention, found, 0)).toEqual(retainProfiles(retention, next, 0));
        if (!isTrial) [live, last, retention] = [routes, found, retainProfiles(retention, found, 0)];
      }
    });
    await fc.assert(property, { numRuns: runs * RUNS, endOnFailure: true });
  },
);

it('with the shipped libraries a change builds only its own parts, and earlier renders are freed', async () => {
  const world = await sites(await withModels(), '3.4.7');
  world.apply([ingressClass, ...Array.from({ length: 1_500 }, (_, at) => site(`app-${at}`)).flat()]);
  const render = world.renderer();
  const partsOf = ({ plan, files }: Rendered): readonly object[] => [
    ...plan.sections,
    ...rowsOf(plan, 'backends'),
    ...Object.entries(plan.maps).flatMap(([path, { entries }]) => [...entries, ...files.pieces!(path)]),
    ...files.pieces!('haproxy.cfg'),
  ];
  const chunksIn = ({ plan }: Rendered): readonly (readonly object[])[] => [
    ...chunksOf(plan, 'sections'),
    ...rowChunksOf(plan, 'backends'),
    ...Object.values(plan.maps).flatMap((map) => chunksOf(map, 'entries')),
  ];
  let last = await render();
  let running = last;
  const first = [last.plan, last.plan.sections, last.files, rowsOf(last.plan, 'backends')].map(
    (part) => new WeakRef(part),
  );
  const memo = new PlanMemo();
  for (const name of ['app-999', 'app-5', 'app-10', 'app-998']) {
    world.apply([...site(`${name}-new`), sliceObject({ namespace: 'default', name }, 81)]);
    const known = new Set([...partsOf(last), ...chunksIn(last)]);
    last = await render({ current: last.plan });
    running = withEndpoints(running, last, memo)!;
    expect(partsOf(last).filter((part) => !known.has(part)).length).toBeLessThan(20);
    // The four long lists have 6,000 items.
    expect(
      chunksIn(last)
        .filter((chunk) => !known.has(chunk))
        .flat().length,
    ).toBeLessThan(1_400);
  }
  expect(outcomeOf(last, 97)).toEqual(outcomeOf(await world.renderer()(), 97));
  await setImmediate();
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  expect(first.map((part) => part.deref() !== undefined)).not.toContain(true);
  expect(world.diff((await render()).plan, running.plan).mode).toBe('runtime');
}, 60_000);
