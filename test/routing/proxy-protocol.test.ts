import { expect, test } from 'vitest';
import { forEachVersion } from '../haproxy/versions.ts';
import { startSite } from '../support/proxy.ts';

const REQUEST = 'GET / HTTP/1.1\r\nhost: shop.test\r\nconnection: close\r\n\r\n';
const BEHIND_BALANCER = `PROXY TCP4 203.0.113.7 198.51.100.1 40000 80\r\n${REQUEST}`;
/** Adds the address of the client, as HAProxy sees it. */
const templateSnippets = {
  'profile-client': { template: 'http-after-response set-header x-client %[src]\n' },
};

forEachVersion((haproxy) => {
  test('HAProxy takes the addresses of clients from the PROXY protocol of known load balancers', async () => {
    const settings = { proxyProtocol: ['192.0.2.1', '127.0.0.0/8'] };
    const site = await startSite(haproxy, { config: { settings, templateSnippets } });
    expect((await site.send('i80', BEHIND_BALANCER)).header('x-client')).toBe('203.0.113.7');
    const refused = await site.send('i80', REQUEST).then(
      ({ status }) => status,
      () => 0,
    );
    expect(refused).toBe(0);
    await site.stop();
  });

  test('no other client can claim an address by it', async () => {
    const settings = { proxyProtocol: ['192.0.2.0/24'] };
    const site = await startSite(haproxy, { config: { settings, templateSnippets } });
    expect((await site.send('i80', REQUEST)).header('x-client')).toBe('127.0.0.1');
    expect((await site.send('i80', BEHIND_BALANCER)).status).toBe(400);
    await site.stop();
  });
});
