import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { place, start } from '../../../test/e2e/haptic-process.ts';
import { freePort } from '../../../test/haproxy/free-port.ts';
import { processesWhere } from '../../../test/haproxy/processes.ts';
import { nginxBinary } from '../../nginx/index.ts';
import { traefikBinary } from '../cluster/traefik.ts';
import { shapes, type Proxy, type Setup } from './shapes.ts';

type Ports = Proxy['ports'];

/** Starts a proxy in a folder with its files and `site.pem`, which has the certificate and its key. */
export async function startPeer(
  { certificate }: Setup,
  configure: (dir: string, ports: Ports) => { files: Record<string, string>; command: [string, ...string[]] },
): Promise<Proxy> {
  const at = await place();
  const ports = { http: await freePort(), tls: await freePort() };
  const { files, command } = configure(at.dir, ports);
  const all = { ...files, 'site.pem': `${certificate.cert}\n${certificate.key}\n` };
  for (const [name, text] of Object.entries(all)) await writeFile(join(at.dir, name), text);
  const { pid } = start(command[0], command.slice(1), at);
  const isChild = (folder: string): boolean =>
    readFileSync(`${folder}/status`, 'utf8').includes(`\nPPid:\t${pid}\n`);
  return { ports, pids: async () => [pid, ...processesWhere(isChild).map((line) => Number.parseInt(line))] };
}

/** The headers of nginx's CORS, beyond the two that the plainest rules send. */
export const CORS_HEADERS = {
  Vary: 'Origin',
  'Access-Control-Allow-Methods': 'GET, PUT, POST, DELETE, PATCH, OPTIONS',
  'Access-Control-Allow-Headers':
    'DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization',
  'Access-Control-Max-Age': '1728000',
};

/** What HAPTIC does beyond the plainest rules, each in the cheapest form for one known route. */
export const SAME_WORK = {
  global: 'global\n  expose-experimental-directives',
  frontend: `http-request del-header x-haptic- -m beg
  http-request del-header Connection if !{ req.hdr(connection) -m str upgrade }
  http-request del-header x-forwarded- -m beg if { req.hdr_names -m sub forwarded real }
  http-request normalize-uri path-strip-dotdot full if { pathq -m sub % /. // ; }
  http-request normalize-uri percent-decode-unreserved
  http-request normalize-uri percent-to-uppercase`,
  dialect: `http-request del-header [^a-z0-9-] -m reg if { req.hdr_names -m reg [^a-z0-9,-]|proxy }
  http-request set-header X-Real-IP %[src]
  http-request set-header X-Request-ID %[uuid] if !{ req.fhdr(X-Request-ID) -m found }
  http-request set-header X-Forwarded-Scheme %[ssl_fc,iif(https,http)]
  http-request set-header X-Scheme %[ssl_fc,iif(https,http)]
  http-request set-header X-Forwarded-Host %[req.fhdr(host)]
  http-request set-header X-Forwarded-Port %[ssl_fc,iif(443,80)]`,
  cors: Object.entries(CORS_HEADERS)
    .map(([name, value]) => `http-response set-header ${name} "${value}"`)
    .join('\n'),
};

/** Hand-written rules that also normalise the target and set the same headers as HAPTIC. */
export function startSameWork(setup: Setup): Promise<Proxy> {
  return startHandWritten(setup, SAME_WORK);
}

/** The rules as a person would write them for these routes. It has no external auth. */
export function startHandWritten(setup: Setup, more: Partial<typeof SAME_WORK> = {}): Promise<Proxy> {
  const server = `server one 127.0.0.1:${setup.origin}`;
  const dialect = shapes['defaults of the nginx dialect'].host;
  const hosts = [...setup.sites, 'localhost']
    .map((host) => `${host} ${host === dialect ? 'dialect' : 'web'}\n`)
    .join('');
  return startPeer(setup, (dir, ports) => ({
    command: [setup.haproxy, '-f', join(dir, 'haproxy.cfg')],
    files: {
      'hosts.map': `${hosts}api.test api\ngw.test gw\n`,
      'haproxy.cfg': `
${more.global ?? ''}
defaults
  mode http
  timeout client 50s
  timeout server 50s
  timeout connect 2s
  option forwardfor
frontend http
  bind 127.0.0.1:${ports.http}
  bind 127.0.0.1:${ports.tls} ssl crt ${dir}/site.pem
  ${more.frontend ?? ''}
  http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]
  use_backend %[req.hdr(host),host_only,lower,map_str(${dir}/hosts.map)]
  default_backend web
backend web
  ${server}
backend dialect
  ${more.dialect ?? ''}
  ${server}
backend gw
  http-request set-header X-Track beta if { req.hdr(x-env) -m str beta }
  ${server}
backend api
  stick-table type ip size 100k store http_req_rate(1s)
  http-request deny if !{ src 127.0.0.0/8 10.0.0.0/8 }
  http-request track-sc0 src
  http-request deny status 429 if { sc_http_req_rate(0) gt 1000000 }
  http-request set-var(txn.o) req.hdr(origin)
  http-request replace-path ^/api(/|$)(.*) /\\2
  http-response set-header Access-Control-Allow-Origin %[var(txn.o)] if { var(txn.o) -m str https://app.test }
  http-response set-header Access-Control-Allow-Credentials true
  ${more.dialect ?? ''}
  ${more.cors ?? ''}
  ${server}
`,
    },
  }));
}

const NGINX_PASS = `proxy_http_version 1.1; proxy_set_header Connection ""; proxy_set_header Host $host;
  proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Real-IP $remote_addr; proxy_set_header X-Forwarded-Proto $scheme;
  proxy_set_header X-Request-ID $request_id; proxy_pass http://web;`;

const NGINX_API = `location ~* ^/api(/|$)(.*) {
  allow 127.0.0.0/8; allow 10.0.0.0/8; deny all; limit_req zone=z burst=1000000 nodelay;
  add_header Access-Control-Allow-Origin $http_origin; add_header Access-Control-Allow-Credentials true;
  rewrite "(?i)/api(/|$)(.*)" /$2 break; ${NGINX_PASS} }`;

/** Hand-written, without the Lua of ingress-nginx: a lower bound of its cost. */
export async function startNginx(setup: Setup): Promise<Proxy> {
  const binary = await nginxBinary(console.error);
  const all = (rules = ''): string => `location / { ${rules} ${NGINX_PASS} }`;
  return startPeer(setup, (dir, ports) => {
    const site = (host: string, body = all()): string =>
      `server { listen 127.0.0.1:${ports.http}; server_name ${host}; ${body} }`;
    const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
    const config = `daemon off; worker_processes auto; pid nginx.pid; events { worker_connections 4096; }
http {
  ${folders.map((name) => `${name}_temp_path ${name};`).join(' ')}
  access_log off; keepalive_requests 1000000; server_names_hash_max_size 65536;
  limit_req_zone $binary_remote_addr zone=z:5m rate=1000000r/s;
  upstream web { server 127.0.0.1:${setup.origin}; keepalive 128; keepalive_requests 1000000; }
  map $http_x_env $track { beta beta; default ""; }
  ${[...setup.sites, '*.wild.test'].map((host) => site(host)).join('\n')}
  ${site('api.test', NGINX_API)}
  ${site('auth.test', `location = /_auth { internal; proxy_pass_request_body off; ${NGINX_PASS} } ${all('auth_request /_auth;')}`)}
  ${site('gw.test', all('proxy_set_header X-Track $track;'))}
  server { listen 127.0.0.1:${ports.tls} ssl; ssl_protocols TLSv1.3; ssl_certificate site.pem; ssl_certificate_key site.pem; ${all()} }
}`;
    return {
      command: [binary, '-p', dir, '-c', join(dir, 'nginx.conf'), '-e', 'stderr'],
      files: { 'nginx.conf': config },
    };
  });
}

function traefikRoutes({ sites, origin }: Setup): object {
  const router = (rule: string, more = {}): object => ({
    rule,
    service: 'web',
    entryPoints: ['web'],
    ...more,
  });
  return {
    routers: {
      ...Object.fromEntries(sites.map((host, index) => [`s${index}`, router(`Host(\`${host}\`)`)])),
      wild: router('HostRegexp(`^[^.]+\\.wild\\.test$`)'),
      api: router('Host(`api.test`) && PathPrefix(`/api`)', {
        middlewares: ['allow', 'limit', 'cors', 'rewrite'],
      }),
      auth: router('Host(`auth.test`)', { middlewares: ['auth'] }),
      gw: router('Host(`gw.test`) && Header(`X-Env`, `beta`)', { middlewares: ['track'] }),
      tls: router('Host(`localhost`)', { entryPoints: ['tls'], tls: {} }),
    },
    middlewares: {
      allow: { ipAllowList: { sourceRange: ['127.0.0.0/8'] } },
      limit: { rateLimit: { average: 1e6, burst: 1e6 } },
      cors: { headers: { accessControlAllowOriginList: ['https://app.test'] } },
      rewrite: { replacePathRegex: { regex: '^/api(/|$)(.*)', replacement: '/$2' } },
      auth: { forwardAuth: { address: `http://127.0.0.1:${origin}/check` } },
      track: { headers: { customRequestHeaders: { 'X-Track': 'beta' } } },
    },
    services: { web: { loadBalancer: { servers: [{ url: `http://127.0.0.1:${origin}` }] } } },
  };
}

export async function startTraefik(setup: Setup): Promise<Proxy> {
  const binary = await traefikBinary();
  return startPeer(setup, (dir, ports) => {
    const pem = join(dir, 'site.pem');
    const config = { tls: { certificates: [{ certFile: pem, keyFile: pem }] }, http: traefikRoutes(setup) };
    return {
      command: [
        binary,
        '--global.checknewversion=false',
        '--global.sendanonymoususage=false',
        `--entrypoints.web.address=127.0.0.1:${ports.http}`,
        `--entrypoints.tls.address=127.0.0.1:${ports.tls}`,
        `--providers.file.filename=${join(dir, 'traefik.yaml')}`,
      ],
      files: { 'traefik.yaml': JSON.stringify(config) },
    };
  });
}
