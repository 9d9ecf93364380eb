import type { Fixtures, KubeObject } from '@haptic/core/contract';
import type { SimpleRequest } from '../haproxy/raw-request.ts';
import { ingress, ingressBackend, ingressClass, secret, service, slice } from '../support/objects.ts';

type Pick = <T>(items: readonly T[]) => T;

const NAMESPACES = ['red', 'blue'];
const SERVICES = ['web', 'api', 'cart'];
const RULE_HOSTS = [
  'shop.test',
  'shop.test',
  'shop.test',
  'blog.test',
  'a.apps.test',
  '*.apps.test',
  undefined,
];
const RULE_PATHS = [
  '/',
  '/',
  '/cart',
  '/cart/items',
  '/api',
  '/api/v2',
  '/api/2024',
  '/orders',
  '/orders/42',
  '/admin',
  '/app',
];
const PATTERNS = ['/orders/[0-9]+', '/api/v[0-9]/.*', '/.*\\.js$', '/orders/[0-9]{4}$'];
const HOSTS = [
  'shop.test',
  'shop.test',
  'shop.test',
  'blog.test',
  'a.apps.test',
  'b.apps.test',
  'unknown.test',
];
const PATHS = [
  '/',
  '/cart',
  '/cart/',
  '/cart/items/ID',
  '/cart/ID',
  '/api/v1/users/ID',
  '/api/v2/users',
  '/api/2024/ID',
  '/orders/ID',
  '/orders/42',
  '/admin/users',
  '/app',
  '/app.php',
  '/apple',
  '/static/ID.js',
  '//cart/./items',
  '/c%61rt',
  '/cart;ID',
];
const IDS = ['7', '42', '4711', '123e4567-e89b-12d3-a456-426614174000', 'deadbeef01', 'Zm9vYmFy_Q'];
const HEADERS = [
  {},
  {},
  {},
  { 'x-canary': 'always' },
  { 'x-canary': 'beta' },
  { 'x-canary': 'user-7' },
  { cookie: 'canary=always' },
];

const own = (values: object): object =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`haproxy-haptic.org/${name}`, value]));
const FEATURES = [
  {},
  {},
  {},
  {},
  { 'path-type': 'begin' },
  { redirect: 'https://moved.test/' },
  { 'https-redirect': 'always' },
  { 'auth-secret': 'users' },
  { 'auth-secret': 'missing' },
];
const CANARIES = [
  { 'canary-header': 'x-canary' },
  { 'canary-header': 'x-canary', 'canary-header-value': 'beta' },
  { 'canary-header': 'x-canary', 'canary-header-regex': '^user-' },
  { 'canary-cookie': 'canary' },
];

interface Rule {
  readonly namespace: string;
  readonly host: string | undefined;
  readonly path: string;
  readonly pathType: string;
  readonly service: string;
  readonly annotations: object;
}

/** Requests that pass every guard, so that their status shows the route. */
export function randomTraffic(pick: Pick, count: number): readonly Required<Omit<SimpleRequest, 'body'>>[] {
  const authorization = `Basic ${btoa('ann:secret')}`;
  return Array.from({ length: count }, () => ({
    host: pick(HOSTS),
    method: pick(['GET', 'GET', 'POST']),
    path: pick(PATHS).replace('ID', pick(IDS)) + pick(['', '?token=abc']),
    headers: {
      authorization,
      ...pick(HEADERS),
      ...pick([{}, {}, {}, { 'x-forwarded-proto': 'https' }]),
    } as Record<string, string>,
  }));
}

/** Ingresses, Services and endpoints of two namespaces, which change one at a time. */
export class RandomCluster {
  readonly #pick: Pick;
  readonly #port: number;
  readonly #rules = new Map<string, Rule>();
  /** `service red/web` or `slice red/web`. */
  readonly #missing = new Set<string>();
  #made = 0;

  constructor(pick: Pick, upstreamPort: number) {
    [this.#pick, this.#port] = [pick, upstreamPort];
    for (let count = 0; count < 8; count++) this.#add(this.#rule());
  }

  /** Returns what it did. */
  change(): string {
    const pick = this.#pick;
    const [name, rule] = pick([...this.#rules]) ?? ['first', this.#rule()];
    const { host, path, pathType, service: to, annotations } = this.#rule();
    const edit = (part: Partial<Rule>) => () => void this.#rules.set(name, { ...rule, ...part });
    const changes = {
      add: () => this.#add(this.#rule()),
      another: () => this.#add(this.#rule()),
      canary: () => this.#add({ ...rule, service: to, annotations: { canary: 'true', ...pick(CANARIES) } }),
      remove: () => void this.#rules.delete(name),
      drop: () => void this.#rules.delete(name),
      host: edit({ host }),
      path: edit({ path, pathType, annotations }),
      service: edit({ service: to }),
      features: edit({
        annotations: { ...pick(FEATURES), ...(PATTERNS.includes(rule.path) && { 'path-type': 'regex' }) },
      }),
      backend: () => {
        const key =
          [...this.#missing][0] ?? `${pick(['service', 'slice'])} ${rule.namespace}/${rule.service}`;
        if (!this.#missing.delete(key)) this.#missing.add(key);
      },
    };
    const [what, change] = pick(Object.entries(changes));
    change();
    return `${what} ${name}`;
  }

  get objects(): Fixtures {
    const backends = (kind: string, make: (name: string, namespace: string) => KubeObject) =>
      NAMESPACES.flatMap((namespace) =>
        SERVICES.filter((name) => !this.#missing.has(`${kind} ${namespace}/${name}`)).map((name) =>
          make(name, namespace),
        ),
      );
    return {
      ingressclasses: [ingressClass],
      ingresses: Array.from(this.#rules, ([name, rule]) => ingressOf(name, rule)),
      services: backends('service', (name, namespace) => service(name, { namespace })),
      endpointslices: backends('slice', (name, namespace) =>
        slice(name, ['127.0.0.1'], this.#port, { namespace }),
      ),
      annotationSecrets: NAMESPACES.map((namespace) =>
        secret('users', { auth: 'ann:{PLAIN}secret' }, { namespace }),
      ),
    };
  }

  #add(rule: Rule): void {
    this.#rules.set(`i${1_000 + this.#made++}`, rule);
  }

  #rule(): Rule {
    const pick = this.#pick;
    const isPattern = pick([true, false, false, false, false, false]);
    const annotations = isPattern ? { 'path-type': 'regex' } : pick(FEATURES);
    return {
      namespace: pick([...NAMESPACES, 'red']),
      host: pick(RULE_HOSTS),
      path: isPattern ? pick(PATTERNS) : pick(RULE_PATHS),
      pathType: 'path-type' in annotations ? 'ImplementationSpecific' : pick(['Prefix', 'Prefix', 'Exact']),
      service: pick(SERVICES),
      annotations,
    };
  }
}

function ingressOf(
  name: string,
  { namespace, host, path, pathType, service: to, annotations }: Rule,
): KubeObject {
  const rules = [
    { ...(host && { host }), http: { paths: [{ path, pathType, backend: ingressBackend(to) }] } },
  ];
  return ingress(name, { namespace, annotations: own(annotations), spec: { rules } });
}
