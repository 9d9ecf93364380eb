import { expect, test } from 'vitest';
import { parseRequest } from './request.ts';

test.each([
  ['a.test', { scheme: 'http', port: 80, host: 'a.test', method: 'GET', target: '/' }],
  [
    'HTTPS://ann:x@A.test:8443/a/../é b?q#f',
    { scheme: 'https', port: 8443, sni: 'a.test', host: 'a.test:8443', target: '/a/../%C3%A9%20b?q' },
  ],
  [
    "$ curl -skXPUT -o /dev/null 'https://[::1]?q' -H 'Host: a.test' 2>&1 | jq .",
    { method: 'PUT', sni: '', host: 'a.test', target: '/?q', headers: [] },
  ],
  [
    "curl 'a.test' \\\n -b $'a=\\'\\u0021' \\  --compressed -I",
    { method: 'HEAD', headers: [['cookie', "a='!"]] },
  ],
  [
    'curl --url a.test --json "{\\"a\\": 1}"',
    { method: 'POST', headers: [['content-type', 'application/json']] },
  ],
  ['curl -G -d a=1 a.test/?b --resolve a.test:80:127.0.0.1', { method: 'GET', target: '/?b&a=1' }],
  [
    "curl -A x -H User-Agent: -H 'a;' -H 'b: $(id)' -E my.pem a.test",
    {
      headers: [
        ['a', ''],
        ['b', '$(id)'],
      ],
      clientCertificate: true,
    },
  ],
])('%j is read', (text, request) => {
  expect(parseRequest([text])).toMatchObject(request);
});

test.each([
  ['', 'expected a URL'],
  ['/cart', 'expected a URL'],
  ['ftp://a.test', 'expected a URL'],
  ["curl 'a.test", 'is not closed'],
  ['curl a.test -H', 'lacks its value'],
  ['curl a.test b.test', 'found 2'],
  ['curl a.test -H token', '"Name: value"'],
])('%j is refused', (text, message) => {
  expect(() => parseRequest([text])).toThrow(message);
});
