import { expect, test } from 'vitest';
import { haproxyBuild, parseBuild } from './haproxy-build.ts';

test('reads the version and the features of a HAProxy', () => {
  const text = `HAProxy version 3.0.11-1 2025/06/03 - https://haproxy.org/
Status: long-term supported branch - will stop receiving fixes around Q2 2029.

Feature list : -51DEGREES +LUA +OPENSSL -OPENSSL_WOLFSSL +PROMEX -QUIC +QUIC_OPENSSL_COMPAT
`;
  expect(parseBuild(text)).toEqual({
    version: '3.0.11-1',
    features: { lua: true, tls: true, http3: false, prometheus: true },
  });
});

test('another program and a missing one are no HAProxy', async () => {
  expect(parseBuild('nginx version: nginx/1.29.1')).toBeUndefined();
  expect(await haproxyBuild('/nonexistent/haproxy')).toBeUndefined();
});
