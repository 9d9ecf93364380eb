import { Resolver } from 'node:dns/promises';
import { expect, test } from 'vitest';
import { startNameServer } from './name-server.ts';

test('answers a real resolver, also after a datagram that is no query', async () => {
  await using server = await startNameServer(() => '127.0.0.7');
  const { port } = server.address();
  server.send('junk', port, '127.0.0.1');
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${port}`]);
  expect(await resolver.resolve4('a.test', { ttl: true })).toEqual([{ address: '127.0.0.7', ttl: 1 }]);
  await expect(resolver.resolve6('a.test')).rejects.toMatchObject({ code: 'ENODATA' });
  await expect(resolver.resolve4('a.invalid')).rejects.toMatchObject({ code: 'ENOTFOUND' });
});
