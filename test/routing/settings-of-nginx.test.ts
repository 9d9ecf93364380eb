import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { origin, seenBy } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { logFormat, ownLogFormat } from '../../plugins/routing/src/templates/log-format.ts';
import { apps } from './objects.ts';
import { startSite } from '../support/proxy.ts';

const web = await origin('web', { headers: { 'x-cache': 'HIT' } });
const objects = apps({ web: web.port });
const host = 'web.test';

/** Each variable with its value for the request below. */
const LOGGED: Readonly<Record<string, string | RegExp>> = {
  remote_addr: '203.0.113.7',
  realip_remote_addr: '127.0.0.1',
  remote_user: 'ann',
  time_local: /^\d\d\/\w{3}\/\d{4}(:\d\d){3} [+-]\d{4}$/,
  time_iso8601: /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\+00:00$/,
  msec: /^\d{10}\.\d{3}$/,
  request: 'GET /a//%62?q=%2f&b=2 HTTP/1.1',
  uri: '/a/b',
  args: 'q=%2f&b=2',
  arg_b: '2',
  cookie_sid: '7',
  scheme: 'http',
  host,
  status: '200',
  bytes_sent: /^[1-9]\d+$/,
  request_length: /^[1-9]\d+$/,
  request_time: /^\d\.\d{3}$/,
  upstream_response_time: /^\d\.\d{3}$/,
  upstream_connect_time: /^\d\.\d{3}$/,
  upstream_status: '200',
  upstream_addr: `127.0.0.1:${web.port}`,
  sent_http_x_cache: 'HIT',
  http_user_agent: 'a "b", \\ %ci $host',
  http_referer: '-',
  req_id: /^[\da-f-]{36}$/,
  namespace: 'shop',
  ingress_name: 'web',
  service_name: 'web',
  proxy_upstream_name: 'shop-web-80',
  ssl_protocol: '-',
  ssl_client_s_dn: '-',
};
const fields = Object.keys(LOGGED).map((name) => `"${name}": "$${name}"`);
const accessLogFormat = `{${fields.join(', ')}, "text": "100% #'\${status}th"}`;

forEachVersion((haproxy) => {
  test("an own log format, the client's header and compression hold for all routes", async () => {
    const settings = {
      accessLog: true,
      accessLogFormat,
      trustedProxies: ['127.0.0.1'],
      clientAddressHeader: 'CF-Connecting-IP',
      compressTypes: ['text/html', 'application/json'],
    };
    // With one thread, HAProxy drops no line and keeps their order.
    const templateSnippets = { 'global-threads': { template: 'nbthread 1\n' } };
    const site = await startSite(haproxy, { objects, config: { settings, templateSnippets } });
    const lines = async (count: number): Promise<unknown[]> => {
      const found = () => site.haproxy.output().match(/^\{.*\n/gm) ?? [];
      await until(() => found().length >= count);
      return found().map((line) => JSON.parse(line) as unknown);
    };
    const headers = {
      'cf-connecting-ip': '203.0.113.7',
      'x-forwarded-for': '198.51.100.1',
      'user-agent': LOGGED['http_user_agent'] as string,
      authorization: `Basic ${btoa('ann:secret')}`,
      cookie: 'a=1; sid=7',
    };
    const plain = await request(site.port, { host, path: '/a//%62?q=%2f&b=2', headers });
    expect(seenBy(plain).headers.at(-1)).toEqual(['x-forwarded-for', '203.0.113.7']);
    const expected = Object.entries(LOGGED).map(([name, value]): [string, unknown] => [
      name,
      typeof value === 'string' ? value : expect.stringMatching(value),
    ]);
    expect(await lines(1)).toEqual([{ ...Object.fromEntries(expected), text: "100% #'200th" }]);

    await request(site.port, { host: 'nobody.test' });
    expect((await lines(2))[1]).toMatchObject({
      status: '404',
      upstream_response_time: '-',
      namespace: '-',
      proxy_upstream_name: '-',
    });

    const packed = await request(site.port, { host, headers: { 'accept-encoding': 'br, gzip' } });
    expect(JSON.parse(gunzipSync(packed.body).toString())).toHaveProperty('headers');
  });
});

test('a variable that the log does not have is refused, with the nearest one', () => {
  expect(() => ownLogFormat('$remote_adr')).toThrow(/\$remote_adr.*remote_addr/);
  expect(() => ownLogFormat(7)).toThrow('expected a text');
  expect(logFormat('$constructor $status').unknown).toEqual(['constructor']);
});
