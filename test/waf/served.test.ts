import { readFile } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { leanHaptic } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { origin } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { gateway, gatewayClass, route, to } from '../support/gateway-objects.ts';
import { asYaml, ingress, ingressClass, kubeObject } from '../support/objects.ts';
import { app, countedSite } from '../traffic/counted-site.ts';
import { SQL, startEngine, XSS, type Engine } from './engine.ts';
import { post } from './send.ts';

const POLL = { timeout: 60_000 };
const annotated = (name: string, annotations: Record<string, string>) => {
  const named = Object.entries(annotations).map(([key, value]) => [`haproxy-haptic.org/${key}`, value]);
  return ingress(name, { service: 'web', annotations: Object.fromEntries(named) as object });
};
const policy = (name: string, spec: object) =>
  kubeObject('haproxy-haptic.org/v1alpha1', 'HAProxyRoutePolicy', name, {
    spec: { targetRefs: [{ kind: 'HTTPRoute', name }], ...spec },
  });

let engine: Engine;
beforeAll(async () => {
  engine = await startEngine({ rules: { before: 'SecRule ARGS:own "@streq x" "id:1000,phase:1,deny"' } });
});

// HAProxy 3.0 writes the records in another way.
forNewestAnd('3.0', ({ binary }) => {
  test('annotations and policies change the rules without a reload; log and metrics name the rules', async () => {
    const port = await freePort();
    const objects = async (exclude: string) => [
      ...app('web', web.port),
      annotated('shop', { waf: 'deny', 'waf-exclude-rules': exclude }),
      annotated('watched', { waf: 'detect' }),
      annotated('open', {}),
      gatewayClass,
      gateway('main', [{ name: 'http', port, protocol: 'HTTP' }]),
      route('api', [to('web')], { hostnames: ['api.test'] }),
      policy('api', { waf: 'deny', wafRules: { exclude: [exclude] }, wafBody: 'whole' }),
    ];
    const web = await origin('web');
    const config = { settings: { accessLog: true, features: { waf: engine.settings } } };
    const site = await countedSite(binary, { objects: await objects('attack-xss'), config });
    const get = async (name: string, query: string) =>
      (await request(name === 'api' ? port : site.port, { host: `${name}.test`, path: `/?${query}` })).status;

    const sent = [`q=${SQL}`, `q=${XSS}`, 'own=x'];
    const statuses = (name: string) => Promise.all(sent.map((query) => get(name, query)));
    expect([await statuses('shop'), await statuses('api')]).toEqual([
      [403, 200, 403],
      [403, 200, 403],
    ]);
    expect([await get('watched', `q=${XSS}`), await get('open', `q=${XSS}`)]).toEqual([200, 200]);
    expect(await post(site.port, 'shop', { type: 'application/json', text: ' '.repeat(45_000) })).toBe(413);

    const counts = async (metric: string, label: string) => (await site.scrape()).by(metric, 'name', label);
    await expect
      .poll(() => counts('haptic_route_waf_requests_total', 'result'), POLL)
      .toEqual({
        'shop denied': 2,
        'shop passed': 1,
        'shop too-large': 1,
        'api denied': 2,
        'api passed': 1,
        'watched detected': 1,
      });
    expect(await counts('haptic_route_waf_rules_total', 'rule')).toEqual({
      'shop 942100': 1,
      'shop 1000': 1,
      'api 942100': 1,
      'api 1000': 1,
      'watched 941100': 1,
      'watched 941110': 1,
      'watched 941160': 1,
      'watched 941390': 1,
    });
    expect(await counts('haptic_route_own_answers_total', 'reason')).toEqual({ 'shop waf': 3, 'api waf': 2 });
    const log = () =>
      site
        .events()
        .flatMap(({ line }) => /route=\S*?(\w+)\/\d+\S*(.*)/.exec(String(line))?.slice(1).join('') ?? []);
    const lines = [
      'shop waf=denied:942100',
      'shop',
      'open',
      'watched waf=detected:941100,941110,941160,941390',
    ];
    // HAProxy drops a line of its log while another thread writes one, so the requests are repeated.
    const logAfterRequests = async () => {
      for (const query of sent) for (const name of ['shop', 'open', 'watched']) await get(name, query);
      return log();
    };
    await expect.poll(logAfterRequests, POLL).toEqual(expect.arrayContaining(lines));
    expect(await readFile(engine.logFile, 'utf8')).toContain('[id "942100"]');

    const reloads = await site.reloads();
    await site.setObjects(await objects('942100'));
    await expect
      .poll(async () => [await statuses('shop'), await statuses('api')], POLL)
      .toEqual([
        [200, 403, 403],
        [200, 403, 403],
      ]);
    expect(await site.reloads()).toBe(reloads);
  });
});

test('why tells the rules that hold under an enforced firewall', async () => {
  const [resources, configs] = [await tempDir(), await tempDir()];
  const own = { waf: 'detect', 'waf-exclude-rules': 'attack-sqli', 'waf-paranoia': '3', 'waf-body': 'none' };
  const enforced = { waf: 'deny', wafRules: { exclude: ['920350'] } };
  await renameIntoPlace(
    resources,
    'a.yaml',
    asYaml([ingressClass, ...app('web', 1), annotated('shop', own)]),
  );
  await renameIntoPlace(
    configs,
    'a.yaml',
    JSON.stringify({ settings: { features: { waf: engine.settings, enforced } } }),
  );
  const { stdout } = await leanHaptic([
    'why',
    'shop.test',
    `--resources=${resources}`,
    `--config=${configs}`,
  ]);
  expect(stdout).toContain('the firewall refuses attacks');
  expect(stdout).toContain('the firewall has the paranoia level 3; it leaves out the rules 920350\n');
  expect(stdout).not.toContain('inspects no body');
});
