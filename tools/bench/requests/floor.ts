import { join } from 'node:path';
import { headerLists } from '../../../plugins/routing/src/features/fast/headers.ts';
import { CORS_HEADERS, SAME_WORK, startPeer } from './peers.ts';
import { shapes, type Proxy, type Setup } from './shapes.ts';

/** Sends the request's headers to the auth service over kept connections, and reads the answer. It has no time-outs and no checks. */
const askLua = (dir: string): string => String.raw`
local idle = {}
core.register_action("ask", { "http-req" }, function(txn)
  local socket, f = table.remove(idle), txn.f
  if not socket then
    socket = core.tcp()
    socket:connect("unix@${dir}/ask")
  end
  local uri, host, method = f:pathq(), f:req_fhdr("host"), f:method()
  socket:send(("GET /check HTTP/1.1\r\nx-original-url: http://%s%s\r\nx-original-uri: %s\r\nx-original-method: %s\r\n%s"):format(host, uri, uri, method, f:req_hdrs()))
  local first, headers = socket:receive("*l"), {}
  repeat
    local name, value = socket:receive("*l"):match("^([^:]+): *(.*)$")
    headers[name or ""] = value
  until not name
  socket:receive(tonumber(headers["content-length"]))
  txn:set_var("txn.status", first:sub(10, 12))
  table.insert(idle, socket)
end)
`;

const added = (headers: Readonly<Record<string, string>>): string =>
  headerLists(Object.entries(headers).map(([name, value]) => ({ kind: 'add', name, value })))!.add!;

function maps(sites: readonly string[]): Record<string, readonly string[]> {
  const dialect = shapes['defaults of the nginx dialect'].host;
  const own = { [dialect]: 'dialect', 'api.test': 'api', 'gw.test': 'gw', 'auth.test': 'auth' };
  const plain = [...sites, 'localhost'].filter((host) => host !== dialect);
  const cors = { 'Access-Control-Allow-Origin': 'https://app.test', ...CORS_HEADERS };
  return {
    hosts: [...plain.map((host) => [host, host]), ...Object.entries(own)].map((pair) => pair.join(' ')),
    secure: ['secure.test 1'],
    wildcards: ['wild.test localhost'],
    paths: [
      ...plain.map((host) => `${host}/ web`),
      'dialect/ web|dialect',
      'api/api/ web|api',
      'auth/ web|auth',
      'gw/ ?1',
    ],
    conditions: ['?1 x-env:beta>web|gw'],
    headers: [`gw ${added({ 'X-Track': 'beta' })}`],
    proxied: ['dialect 1048576', 'api 1048576', 'auth 1048576'],
    more: ['api 1', 'auth 1'],
    asks: ['auth 1'],
    lists: ['api 1'],
    networks: ['1|7F 1', '1|0A 1'],
    timeouts: ['dialect 60000', 'api 60000', 'auth 60000'],
    limits: ['api 1'],
    bursts: ['api 1000000'],
    cuts: ['api 5'],
    origins: [`api|https://app.test ${added({ ...cors, 'Access-Control-Allow-Credentials': 'true' })}`],
  };
}

/** Adds a condition to rules that may have one. */
const only = (rules: string, condition: string): string =>
  rules.replace(/^(.*?)(?: if( .*))?$/gm, `$1 if ${condition}$2`);

/** Finds the header of `NAME:VALUE>ROUTE;HEADERS`. No fetch takes the name of a header from a map. */
const CONDITION = String.raw`^([^:]++:)([^>]++)>([^;]++);(?s:.*?\n\1.\2\r.*)`;

/**
 * HAProxy cannot skip a rule, and a new value must not need a reload. So a request passes a rule for each thing that other requests
 * need before it leaves the frontend. These are the numbers of such things that the rules below lack.
 */
const IDLE = {
  // Dot segments and escapes (8), readings of a path (2), CONNECT, Connection, the time-out of gRPC
  ofAll: 13,
  // The name of TLS (3), other conditions (2), the default backend, weights, guards of rewrites, failed checks (2), the log, forwarding
  // headers (7), removed headers, HSTS
  ofFeatures: 20,
};
const idle = (count: number): string => '  http-request deny if { var(txn.never) -m found }\n'.repeat(count);

/** The least that metrics by route need: one line for each request, in memory. No program reads it. */
const RECORD = `
  log ring@records format raw local7
  log-format "%[var(txn.route)] %ST %HM %ts %Tc %Tr %Ta %U %B"
ring records
  size 1048576`;

/**
 * The floor for HAPTIC's cost: the same work by the fewest rules that are the same for all routes, with their values in maps. They
 * know only these shapes and trust their maps. A rate is nginx's bucket. All other work is there as the cheapest rule that does not apply. HAProxy 3.4 only.
 */
export function startFloor(setup: Setup, hasRecord = false): Promise<Proxy> {
  return startPeer(setup, (dir, ports) => {
    const map = (name: string): string => join(dir, `${name}.map`);
    const config = `
${SAME_WORK.global}
  tune.max-rules-at-once 500
  tune.lua.bool-sample-conversion normal
  lua-load-per-thread ${dir}/ask.lua
defaults
  mode http
  timeout client 50s
  timeout server 50s
  timeout connect 2s
  option forwardfor
frontend http
  bind 127.0.0.1:${ports.http}
  bind 127.0.0.1:${ports.tls} ssl crt ${dir}/site.pem
  ${SAME_WORK.frontend}
  http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]
  http-request set-var(txn.path) path
  http-request set-var(txn.table) req.hdr(host),host_only,lower,set-var(txn.host),map_str(${map('hosts')})
  http-request redirect scheme https if { var(txn.host),map_str(${map('secure')}) -m found } !{ ssl_fc }
  http-request set-var(txn.table) var(txn.host),field(2,.,0),map_str(${map('wildcards')}) if !{ var(txn.table) -m found }
  http-request set-var(txn.route) var(txn.table),concat(,txn.path,/),map_beg(${map('paths')})
${idle(IDLE.ofAll)}
  http-request allow unless { var(txn.route) -m sub | ? }

  http-request set-var(txn.route) 'var(txn.route),map_str(${map('conditions')}),concat(;,txn.head),regsub("${CONDITION}",\\3)' if { var(txn.route) -m beg ? } { req.hdrs,set-var(txn.head) -m found }
  http-request set-var(txn.id) var(txn.route),field(2,|)
${idle(IDLE.ofFeatures)}
  http-request set-headers-bin var(txn.id),map_str(${map('headers')}),b64dec
  http-request set-var(txn.bytes) var(txn.id),map_str_int(${map('proxied')})
  acl proxied var(txn.bytes) -m found
  http-request deny status 413 if proxied !{ internal.htx.has_eom } or proxied { req.body_len,sub(txn.bytes) gt 0 }
  http-request set-var(txn.timeout) var(txn.id),map_str_int(${map('timeouts')})
${only(SAME_WORK.dialect, 'proxied')}
  http-request allow unless { var(txn.id),map_str(${map('more')}) -m found }

  http-request set-var(txn.list) var(txn.id),map_str(${map('lists')})
  http-request deny if { var(txn.list) -m found } { src,hex,set-var(txn.address) -m found } !{ var(txn.list),concat(|,txn.address),map_beg(${map('networks')}) -m found }
  http-request set-var(txn.limit) var(txn.id),map_str_int(${map('limits')})
  http-request track-sc0 src,concat(,txn.id) table limits if { var(txn.limit) -m found }
  http-request set-var(txn.now) date(0,us),div(txn.limit),and(4294967295) if { var(txn.limit) -m found }
  http-request set-var(txn.ahead) sc_get_gpt(0,0),sub(txn.now) if { var(txn.now) -m found }
  http-request set-var(txn.ahead) int(0) if { var(txn.ahead) -m int lt 0 }
  http-request deny status 429 if { var(txn.ahead) -m found } { var(txn.id),map_str_int(${map('bursts')}),sub(txn.ahead) lt 0 }
  http-request sc-set-gpt(0,0) var(txn.now),add(txn.ahead),add(1) if { var(txn.ahead) -m found }
  http-request lua.ask if { var(txn.id),map_str(${map('asks')}) -m found }
  http-request deny if { var(txn.status) -m found } !{ var(txn.status) -m str 200 }
  http-request set-var(txn.origin) req.fhdr(origin)
  http-request set-path /%[path,bytes(txn.cut)] if { var(txn.id),map_str_int(${map('cuts')}),set-var(txn.cut) -m found }
  http-after-response set-headers-bin var(txn.id),concat(|,txn.origin),map_str(${map('origins')}),b64dec if { var(txn.origin) -m found }
  use_backend %[var(txn.route),field(1,|)]${hasRecord ? RECORD : ''}
frontend ask
  bind unix@${dir}/ask
  default_backend web
backend limits
  stick-table type string len 64 size 100k expire 10s store gpt(1)
backend web
  http-request set-timeout server var(txn.timeout)
  http-request set-timeout tunnel var(txn.timeout)
  server one 127.0.0.1:${setup.origin}
`;
    const tables = Object.entries(maps(setup.sites)).map(([name, lines]) => [
      `${name}.map`,
      `${lines.join('\n')}\n`,
    ]);
    return {
      command: [setup.haproxy, '-f', join(dir, 'haproxy.cfg')],
      files: { ...(Object.fromEntries(tables) as object), 'ask.lua': askLua(dir), 'haproxy.cfg': config },
    };
  });
}
