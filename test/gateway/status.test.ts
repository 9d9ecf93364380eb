import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { backend, CONTROLLER, gateway, gatewayClass, object, route, to } from '../support/gateway-objects.ts';
import { gatewayHarness } from './harness.ts';

const load = await gatewayHarness();
const main = gateway('main', [{ port: 8000 }]);
const web = backend('web', 1);

function statusOf(objects: readonly KubeObject[], live = {}) {
  const { name } = objects[0]!.metadata;
  return load(objects)
    .statuses()
    .find(({ object }) => object.metadata.name === name)!
    .fields(live, { generation: 7, time: 'now' });
}

/** The conditions of the first object whose reason is not the usual one. */
function faultsOf(...objects: readonly KubeObject[]): readonly string[] {
  const all = JSON.stringify(statusOf(objects)).matchAll(/"type":"(\w+)","status":"(\w+)","reason":"(\w+)"/g);
  return [...all]
    .filter(([, type, , reason]) => reason !== type && reason !== 'NoConflicts')
    .map((parts) => parts.slice(1).join(' '));
}

const policy = (name: string, kind = 'HAProxyRoutePolicy') => ({
  type: 'ExtensionRef',
  extensionRef: { group: 'haproxy-haptic.org', kind, name },
});
const auth = (more: object) => ({
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: { name: 'web', port: 80 }, ...more },
});
const redirect = (requestRedirect: object) => ({ type: 'RequestRedirect', requestRedirect });
const policies = Object.entries({
  office: { allow: ['10.0.0.0/8'] },
  typo: { allow: ['10.0.0/8'] },
  locked: { basicAuth: { secretName: 'gone' } },
}).map(([name, spec]) => object('HAProxyRoutePolicy', name, spec));
const DROPPED = 'PartiallyInvalid True UnsupportedValue';

test.each([
  [{ filters: [{ type: 'Unknown' }] }, DROPPED],
  [{ retry: { backoff: '2h' } }, DROPPED],
  [{ retry: { codes: [200] } }, DROPPED],
  [{ sessionPersistence: { type: 'Header' } }, DROPPED],
  [{ filters: [auth({ protocol: 'SOAP' })] }, DROPPED],
  [{ filters: [auth({ http: { allowedResponseHeaders: ['Content-Length'] } })] }, DROPPED],
  [{ filters: [auth({ http: { allowedResponseHeaders: ['Proxy-Authorization'] } })] }, DROPPED],
  [{ filters: [auth({}), auth({})] }, DROPPED],
  [{ filters: [redirect({ path: { type: 'ReplaceFullPath', replaceFullPath: 'login' } })] }, DROPPED],
  [{ filters: [policy('typo')] }, 'ResolvedRefs False InvalidPolicy'],
  [
    {
      filters: [
        {
          type: 'RequestHeaderModifier',
          requestHeaderModifier: { set: [{ name: 'a', value: 'b\r\nc: d' }] },
        },
      ],
    },
    DROPPED,
  ],
  [
    { filters: [policy('office')], backendRefs: [{ name: 'web', port: 80, filters: [policy('office')] }] },
    DROPPED,
  ],
  [
    { filters: [auth({ backendRef: { namespace: 'other', name: 'web', port: 80 } })] },
    'ResolvedRefs False RefNotPermitted',
  ],
  [{ filters: [policy('gone')] }, 'ResolvedRefs False PolicyNotFound'],
  [{ filters: [policy('locked')] }, 'ResolvedRefs False InvalidPolicy'],
  [{ filters: [policy('office', 'Other')] }, 'ResolvedRefs False InvalidKind'],
  [{ backendRefs: [{ name: 'web', port: 81 }] }, 'ResolvedRefs False BackendNotFound'],
])('the rule %j answers 500 and reports %s', async (rule, fault) => {
  const objects = [
    route('app', [to('web'), { ...to('web'), matches: [{ path: { value: '/x' } }], ...rule }]),
    main,
    ...web,
    ...policies,
  ];
  expect(faultsOf(...objects)).toEqual([fault]);
  const paths = Buffer.from((await load(objects).render()).files.read('maps/paths.map')).toString();
  expect(paths).toContain('/*/x/ _500');
  expect(paths).toContain('/*/ default_web_80');
});

test('listeners of one Gateway that conflict are all refused', () => {
  const conflict = ['Accepted False', 'Programmed False', 'Conflicted True'].map(
    (start) => `${start} ProtocolConflict`,
  );
  expect(faultsOf(gateway('main', [{}, { protocol: 'TCP' }, { protocol: 'UDP' }]))).toEqual([
    'Accepted True ListenersNotValid',
    ...conflict,
    ...conflict,
  ]);
});

test('without Services, the older Gateway has a port', () => {
  expect(faultsOf(gateway('late', [{ port: 8000 }], {}, 1), main)).toContain(
    'Accepted False PortUnavailable',
  );
});

test('a route that leaves its Gateway loses our entry, and keeps those of others', () => {
  const foreign = { controllerName: 'other', parentRef: { name: 'main' } };
  const live = statusOf([route('app', [to('web')]), main, ...web], { parents: [foreign] });
  expect(live).toMatchObject({ parents: [foreign, { controllerName: CONTROLLER }] });
  expect(statusOf([route('app', [], { parentRefs: [] }), main], live)).toEqual({ parents: [foreign] });
});

test('a conflict with an Ingress on a shared port is reported on both', async () => {
  const http = {
    paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }],
  };
  const apiVersion = 'networking.k8s.io/v1';
  const { plan } = await load([
    {
      apiVersion,
      kind: 'IngressClass',
      metadata: { name: 'haptic' },
      spec: { controller: 'haproxy-haptic.org/ingress-controller' },
    },
    {
      ...object('Ingress', 'old', { ingressClassName: 'haptic', rules: [{ host: 'a.test', http }] }, -1),
      apiVersion,
    },
    gateway('main', [{}]),
    route('app', [to('web')], { hostnames: ['a.test'] }),
    ...web,
  ]).render();
  expect(plan.events.map(({ object, reason }) => `${object.kind} ${reason}`).toSorted()).toEqual([
    'HTTPRoute RouteShadowed',
    'Ingress RouteContested',
  ]);
});

test('a key without a value counts as absent', () => {
  const app = route('app', [{ ...to('web'), matches: null, filters: null }], { hostnames: null });
  expect(faultsOf(app, main, ...web)).toEqual([]);
});

test('the hostname of a BackendTLSPolicy cannot add words to a server', async () => {
  const validation = { hostname: 'a.test) verify none', wellKnownCACertificates: 'System' };
  const objects = [
    object('BackendTLSPolicy', 'tls', { targetRefs: [{ name: 'web' }], validation }),
    gateway('main', [{ port: 8000, protocol: 'TCP' }]),
    route('app', [to('web')], {}, 'TCPRoute'),
    ...web,
  ];
  expect(faultsOf(...objects)).toEqual(['Accepted False Invalid']);
  expect(Object.keys((await load(objects).render()).plan.backends).join()).not.toContain('web');
});

test('a hostname that only the API server accepts costs no other listener or host its traffic', async () => {
  const hostname = `${'a'.repeat(64)}.test`;
  const parent = gateway('main', [{ port: 8000 }, { port: 8000, hostname }]);
  const app = route('app', [to('web')], { hostnames: [hostname, 'a.test'] });
  const { files } = await load([parent, app, ...web]).render();
  expect(Buffer.from(files.read('maps/paths.map')).toString()).toContain('/a.test/ default_web_80');
  expect(faultsOf(parent)).toContain('Accepted False UnsupportedValue');
  expect(faultsOf(app, parent, ...web)).toEqual([DROPPED]);
});

test('a route whose matches, hostnames and listeners multiply beyond the limit is refused', () => {
  const many = <T>(length: number, make: (index: number) => T): T[] =>
    Array.from({ length }, (_, index) => make(index));
  const matches = many(64, (index) => ({ path: { value: `/${index}` } }));
  const app = route('app', [{ ...to('web'), matches }], {
    hostnames: many(16, (index) => `h${index}.test`),
    parentRefs: [{ name: 'main' }, { name: 'wide' }],
  });
  const wide = gateway(
    'wide',
    many(9, (index) => ({ port: 9000 + index })),
  );
  expect(faultsOf(app, main, wide, ...web)).toEqual(['Accepted False UnsupportedValue']);
});

test.each([
  [[policy('office')], true],
  [[], false],
])('a malformed regular expression with the filters %j closes its paths: %s', async (filters, isClosed) => {
  const matches = [{ path: { type: 'RegularExpression', value: '/admin/(a' } }];
  const objects = [route('app', [to('web'), { ...to('web'), matches, filters }]), main, ...web, ...policies];
  expect(faultsOf(...objects)).toEqual([DROPPED]);
  const lists = Buffer.from((await load(objects).render()).files.read('maps/lists.map')).toString();
  expect(decodeURIComponent(lists).includes('(?:/admin/.*)$)>_500')).toBe(isClosed);
});

test('a match with access checks that is too long closes a wider one', async () => {
  const matches = [{ path: { type: 'RegularExpression', value: `/admin/${'.'.repeat(1015)}` } }];
  const objects = [
    route('app', [{ ...to('web'), matches, filters: [policy('office')] }]),
    main,
    ...web,
    ...policies,
  ];
  const lists = Buffer.from((await load(objects).render()).files.read('maps/lists.map')).toString();
  expect(decodeURIComponent(lists)).toContain('(?:/admin/.*)>_500');
});

test('a namespace has limits for ports and for routes of connections', async () => {
  const limited = await gatewayHarness({
    controller: { budgets: { routes: 1 } },
    settings: { gateway: { services: { enabled: true, portsPerNamespace: 2 } } },
  });
  const listeners = [1, 2, 3].map((port) => ({ port, protocol: 'TCP' }));
  const { plan } = await limited([
    gateway('main', listeners),
    gateway('other/fine', [{}]),
    route('app', [to('web')], {}, 'TCPRoute'),
    ...web,
  ]).render();
  expect(plan.events.map(({ object, reason }) => `${object.name} ${reason}`).toSorted()).toEqual([
    'app BudgetExceeded',
    'main PortUnavailable',
  ]);
});

test.each([
  [2, 'PartiallyInvalid', 'True'],
  [1, 'Accepted', 'False'],
])('a route with %i rules tells the one that a limit drops', async (count, type, status) => {
  const matching = (value: string) => ({
    ...to('web'),
    matches: [{ path: { type: 'RegularExpression', value } }],
  });
  const older = Array.from({ length: 200 }, (_, index) => route(`a${index}`, [matching(`/p${index}`)]));
  const rules = [{ ...matching('/admin'), filters: [policy('office')] }, to('web')].slice(0, count);
  const loaded = load([route('b', rules), ...older, main, ...web, ...policies]);
  await loaded.render();
  const own = loaded.statuses().find(({ object }) => object.metadata.name === 'b')!;
  const message = expect.stringMatching(/^Dropped Rule 0: .* answers 503.* 200 older regular expressions/);
  expect(own.fields({}, { generation: 7, time: 'now' })).toMatchObject({
    parents: [{ conditions: expect.arrayContaining([expect.objectContaining({ type, status, message })]) }],
  });
});

const tlsPolicy = (name: string, validation: object, target: object = {}) =>
  object('BackendTLSPolicy', name, {
    targetRefs: [{ name: 'web', ...target }],
    validation: { hostname: 'a.test', ...validation },
  });

test.each([
  [{ caCertificateRefs: [{ name: 'gone' }] }, 'Accepted False NoValidCACertificate'],
  [{ wellKnownCACertificates: 'a.test/own' }, 'Accepted False Invalid'],
])('a BackendTLSPolicy with %j is %s, and its routes say so', (validation, fault) => {
  const [own, app] = [tlsPolicy('tls', validation), route('app', [to('web')])];
  expect(faultsOf(own, app, main, ...web)).toContain(fault);
  expect(faultsOf(app, own, main, ...web)).toEqual(['ResolvedRefs False InvalidBackendTLS']);
});

test('a BackendTLSPolicy for a port that its Service lacks says so', () => {
  const own = tlsPolicy('tls', { wellKnownCACertificates: 'System' }, { sectionName: 'htps' });
  expect(faultsOf(own, route('app', [to('web')]), main, ...web)).toContain('Accepted False TargetNotFound');
});

test('a GRPCRoute cannot use a port for WebSockets', () => {
  const service = { ...web[0]!, spec: { ports: [{ port: 80, appProtocol: 'kubernetes.io/ws' }] } };
  expect(faultsOf(route('app', [to('web')], {}, 'GRPCRoute'), main, service)).toEqual([
    'ResolvedRefs False UnsupportedProtocol',
  ]);
});

test('a class with parameters is not accepted, and its Gateways get no port', async () => {
  const parametersRef = { group: '', kind: 'ConfigMap', name: 'own' };
  const internal = {
    ...object('GatewayClass', '', { controllerName: CONTROLLER, parametersRef }),
    metadata: { name: 'internal' },
  };
  const own = gateway('main', [{ port: 8000 }], { gatewayClassName: 'internal' });
  expect(faultsOf(internal)).toContain('Accepted False InvalidParameters');
  expect(faultsOf(own, internal)).toContain('Accepted False InvalidParameters');
  expect(
    Buffer.from((await load([own, internal]).render()).files.read('haproxy.cfg')).toString(),
  ).not.toContain(':8000');
});

test('the features of a class are sorted', () => {
  const { supportedFeatures } = statusOf([gatewayClass]) as { supportedFeatures: { name: string }[] };
  const names = supportedFeatures.map(({ name }) => name);
  expect(names).toEqual(names.toSorted());
});

test('a listener with filters is refused', () => {
  const filters = { requests: [policy('office')] };
  expect(faultsOf(gateway('main', [{ port: 8000, filters }]))).toContain('Accepted False UnsupportedValue');
});

test('fields without an effect are reported', async () => {
  const options = { 'a.test/b': 'c' };
  const own = tlsPolicy('tls', { wellKnownCACertificates: 'System' });
  const cors = { allowOrigins: ['*'], allowCredentials: true, exposeHeaders: ['*', 'x-shown'] };
  const { plan, files } = await load([
    gateway(
      'main',
      [{ port: 8000 }, { port: 8443, protocol: 'TLS', tls: { mode: 'Passthrough', options } }],
      { defaultScope: 'All' },
    ),
    route('app', [{ ...to('web'), filters: [{ type: 'CORS', cors }] }]),
    { ...own, spec: { ...(own['spec'] as object), options } },
    ...web,
  ]).render();
  const messages = plan.events.map(({ message }) => message).join();
  for (const field of ['defaultScope', 'tls.options', 'spec.options', 'exposeHeaders'])
    expect(messages).toContain(field);
  expect(Buffer.from(files.read('maps/features.map')).toString()).toContain('"expose":"x-shown"');
});

test('of routes of one age, the first by "namespace/name" is served', async () => {
  const open = gateway('main', [{ port: 8000, allowedRoutes: { namespaces: { from: 'All' } } }]);
  const parentRefs = [{ namespace: 'default', name: 'main' }];
  const teams = ['team', 'team-a'].flatMap((home) => [
    route(`${home}/x`, [to('web')], { parentRefs }),
    ...backend('web', 1, home),
  ]);
  const { files } = await load([open, ...teams]).render();
  expect(Buffer.from(files.read('maps/paths.map')).toString()).toContain('/*/ team-a_web_80');
});

test("the ports of ListenerSets count for their own namespace, not for their Gateway's", async () => {
  const limited = await gatewayHarness({
    settings: { gateway: { services: { enabled: true, portsPerNamespace: 2 } } },
  });
  const listeners = [1, 2, 3].map((port) => ({ name: `p${port}`, port, protocol: 'TCP' }));
  const resources = limited([
    gateway('main', [{}], { allowedListeners: { namespaces: { from: 'All' } } }),
    object('ListenerSet', 'tenant/own', { parentRef: { namespace: 'default', name: 'main' }, listeners }),
    gateway('next', [{}], {}, 1),
  ]).resources();
  const services = resources.filter(({ kind }) => kind === 'Service');
  expect(services.map(({ spec }) => (spec as { ports: unknown[] }).ports.length)).toEqual([3, 1]);
});

test('a route beyond the budget is refused by that Gateway alone, and is not counted as attached', async () => {
  const limited = await gatewayHarness({ controller: { budgets: { routes: 1 } } });
  const gateways = ['main', 'next'].map((name, index) =>
    gateway(name, [{ port: 8000 + index, protocol: 'TCP' }]),
  );
  const app = route('app', [to('web')], { parentRefs: [{ name: 'main' }, { name: 'next' }] }, 'TCPRoute');
  const contents = limited([...gateways, app, ...web])
    .statuses()
    .map(({ content }) => content)
    .join();
  expect(contents.match(/"attachedRoutes":\d|"False","reason":"UnsupportedValue"/g)).toEqual([
    '"attachedRoutes":1',
    '"attachedRoutes":0',
    '"False","reason":"UnsupportedValue"',
  ]);
});

test('a route with an unknown type of match is not accepted', () => {
  const matches = [{ headers: [{ type: 'Prefix', name: 'a', value: 'b' }] }];
  expect(faultsOf(route('app', [{ matches }], {}, 'GRPCRoute'), main)).toEqual([
    'Accepted False UnsupportedValue',
  ]);
});

test('a Service of the type ExternalName is no backend by default', () => {
  const service = { ...web[0]!, spec: { type: 'ExternalName', externalName: 'a.test' } };
  expect(faultsOf(route('app', [to('web')]), main, service)).toEqual(['ResolvedRefs False InvalidKind']);
});
