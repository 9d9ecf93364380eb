import { join } from 'node:path';
import { expect, test } from 'vitest';
import { entriesOf, present } from '../releases/copies.ts';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { requestBytes, type Rule } from './case-table.ts';
import { defaultNamespace as namespace, ruleSource, serviceObject } from './rules.ts';
import { startSite } from '../support/proxy.ts';

const pages = { 404: '<h1>Nö: "100%"\n%[src]</h1>\n', 503: '<p>soon</p>' };
const rules: readonly Rule[] = [
  { listener: 'ingress', host: 'empty.test', backend: 'empty', order: 0 },
  { listener: 'ingress', host: 'none.test', status: 503, order: 1 },
  { listener: 'ingress', host: 'wrong.test', status: 500, order: 2 },
];

// HAProxy gives "deny status" an empty body, and only "deny deny_status" the page.
test('no shipped rule refuses a client without the page of its status', () => {
  const templates = Object.values(entriesOf(present, 'templateSnippets')).map(({ template }) => template);
  expect(templates.join('\n').match(/deny status .*/g)).toBeNull();
});

forEachVersion((haproxy) => {
  test('answers of HAProxy itself have the pages of the settings', async () => {
    const site = await startSite(haproxy, {
      sources: [ruleSource(rules)],
      objects: { services: [serviceObject({ namespace, name: 'empty' })] },
      config: {
        settings: { errorPages: { ...pages, 405: 'no', 413: 'large' }, limits: { body: 1 } },
        templateSnippets: {
          'frontend-before-deny': { template: 'http-request deny if { hdr(host) denied.test }\n' },
        },
      },
    });
    const get = async (host: string, method = 'GET', length = '0'): Promise<string> => {
      const bytes = requestBytes({ method, host, path: '/', headers: [['Content-Length', length]] });
      const { status, body, header } = await site.send('i80', bytes);
      return `${status} ${header('content-type')} ${body.toString()}`;
    };
    expect(await get('nobody.test')).toBe('404 text/html <h1>Nö: "100%" %[src]</h1>');
    expect(await get('empty.test')).toBe(`503 text/html ${pages[503]}`);
    expect(await get('none.test')).toBe(`503 text/html ${pages[503]}`);
    expect(await get('wrong.test')).toBe('500 text/plain invalid backend reference\n');
    expect(await get('empty.test', 'get')).toBe('405 text/html no');
    expect(await get('empty.test', 'POST', '2')).toBe('413 text/html large');
    await runtimeCommand(join(site.dir, 'worker.sock'), `set map maps/error-pages.map 503 ${btoa('later')}`);
    expect(await get('empty.test')).toBe('503 text/html later');
    await runtimeCommand(join(site.dir, 'worker.sock'), `add map maps/error-pages.map 403 ${btoa('first')}`);
    expect(await get('denied.test')).toBe('403 text/html first');
  });
});
