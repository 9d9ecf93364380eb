import { generateKeyPairSync, sign } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import { text } from 'node:stream/consumers';

const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

/** A stand-in for an identity provider. It checks nothing, and signs everyone in as Ada. */
export function standInIssuer(issuer: string): Server {
  const { privateKey: key } = generateKeyPairSync('ec', { namedCurve: 'P-256' });

  /** The code is the client's id and its nonce. */
  function tokens(code: string): object {
    const [aud, nonce] = code.split(' ');
    const iat = Math.floor(Date.now() / 1000);
    const user = { sub: 'ada', email: 'ada@example.com', groups: ['staff'] };
    const signed = `${encoded({ alg: 'ES256' })}.${encoded({ iss: issuer, aud, nonce, iat, exp: iat + 60, ...user })}`;
    const signature = sign('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' });
    return {
      token_type: 'Bearer',
      access_token: 'none',
      id_token: `${signed}.${signature.toString('base64url')}`,
    };
  }

  const document = {
    issuer,
    authorization_endpoint: `${issuer}/authorize`,
    token_endpoint: `${issuer}/token`,
    id_token_signing_alg_values_supported: ['ES256'],
  };
  return createServer((request, response) => {
    const { pathname, searchParams: query } = new URL(request.url ?? '/', issuer);
    const send = (value: object) =>
      response.setHeader('content-type', 'application/json').end(JSON.stringify(value));
    const back = URL.parse(query.get('redirect_uri') ?? '');
    if (pathname === '/authorize' && back) {
      const code = `${query.get('client_id')} ${query.get('nonce')}`;
      back.search = new URLSearchParams({ code, state: query.get('state') ?? '' }).toString();
      response.writeHead(302, { location: back.href }).end();
    } else if (pathname === '/token') {
      text(request).then(
        (body) => send(tokens(new URLSearchParams(body).get('code') ?? '')),
        () => response.destroy(),
      );
    } else send(document);
  });
}
