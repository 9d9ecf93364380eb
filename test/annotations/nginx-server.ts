import type { CaseIngress } from '../../lib/migrate/src/cases/case-table.ts';

// The `server` block that ingress-nginx makes of the Ingresses of a host, as far as nginx can run it without Lua.

export interface Environment {
  /** The port of each Service on the loopback interface. */
  readonly ports: Readonly<Record<string, number>>;
  readonly passwordFile: string;
}

type Ingress = Omit<CaseIngress, 'host'>;

interface Location {
  readonly path: string;
  readonly isExact: boolean;
  readonly ingress: Ingress;
}

const pathOf = ({ paths }: Ingress): string => paths[0]![1];

/** Whether the path is used as it is written. */
function needsRegexes(ingress: Ingress): boolean {
  const { 'use-regex': isOn, 'rewrite-target': target = pathOf(ingress) } = ingress.annotations;
  return isOn === 'true' || target !== pathOf(ingress);
}

function locationsOf(ingress: Ingress): Location[] {
  const [type, path] = ingress.paths[0]!;
  if (type !== 'Prefix' || path === '/' || needsRegexes(ingress))
    return [{ path, isExact: type === 'Exact', ingress }];
  return [
    { path: path.replace(/\/?$/, '/'), isExact: false, ingress },
    { path, isExact: true, ingress },
  ];
}

function linesOf(
  { path, ingress }: Location,
  authPath: string,
  { ports, passwordFile }: Environment,
): string {
  const given = ingress.annotations;
  const when = (name: string, lines: (value: string) => string): string =>
    given[name] ? lines(given[name]) : '';
  return [
    when('denylist-source-range', (address) => `deny ${address};`),
    when('whitelist-source-range', (address) => `allow ${address}; deny all;`),
    when('auth-url', () => `auth_request ${authPath};`),
    when('auth-type', () => `auth_basic staff; auth_basic_user_file ${passwordFile};`),
    `client_max_body_size ${given['proxy-body-size'] ?? '1m'};`,
    when('configuration-snippet', String),
    when('satisfy', (mode) => `satisfy ${mode};`),
    when('rewrite-target', (target) =>
      target === pathOf(ingress) ? '' : `rewrite "(?i)${path}" ${target} break;`,
    ),
    `proxy_pass http://127.0.0.1:${ports[ingress.paths[0]![2]]};`,
  ].join('\n');
}

export function nginxServer(ingresses: readonly Ingress[], environment: Environment): string {
  const { ports } = environment;
  const locations = ingresses.toSorted((a, b) => pathOf(b).length - pathOf(a).length).flatMap(locationsOf);
  const usesRegexes = locations.some(
    ({ path, ingress }) => needsRegexes(ingress) || (ingress.annotations['rewrite-target'] ?? path) !== path,
  );
  const blocks = locations.map((location, index) => {
    const { path, isExact, ingress } = location;
    const auth = `location = /_auth${index} {
      internal; proxy_pass_request_body off; proxy_set_header Content-Length ""; proxy_method GET;
      ${ingress.annotations['auth-snippet'] ?? ''}
      proxy_pass http://127.0.0.1:${ports['auth']}/$http_x_verdict;
    }`;
    const match = usesRegexes ? `~* "^${path}"` : `${isExact ? '= ' : ''}${path}`;
    return `${auth}\nlocation ${match} {\n${linesOf(location, `/_auth${index}`, environment)}\n}`;
  });
  const hasRoot = locations.some(({ path, isExact }) => path === '/' && (usesRegexes || !isExact));
  const snippet = ingresses.map(({ annotations }) => annotations['server-snippet']).find(Boolean) ?? '';
  return [
    'root /nonexistent; log_not_found off;',
    snippet.replaceAll('upstream_balancer', `127.0.0.1:${ports['app']}`),
    ...blocks,
    hasRoot ? '' : `location ${usesRegexes ? '~* ^/' : '/'} { return 404; }`,
  ].join('\n');
}
