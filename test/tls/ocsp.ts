import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { appendFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { execa } from 'execa';
import { CertificateAuthority, type KeyPair } from '../cluster/certificates.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { tempDir } from '../haproxy/temp-dir.ts';

const ANSWER = 'ocsp -index index -CA ca.crt -rsigner ca.crt -rkey ca.key -ndays 1 -reqin - -respout -'.split(
  ' ',
);

/** An authority whose certificates name its OCSP responder on the loopback interface. OpenSSL makes the answers. */
export async function ocspAuthority() {
  const notAfter = new Date(Date.now() + 90 * 86_400_000);
  const [authority, cwd] = await Promise.all([CertificateAuthority.create('ocsp', notAfter), tempDir()]);
  await writeFile(join(cwd, 'ca.crt'), authority.pair.cert);
  await writeFile(join(cwd, 'ca.key'), authority.pair.key);
  let requests = 0;
  const server = createServer((request, response) => {
    requests += 1;
    const inUrl = Buffer.from(decodeURIComponent(request.url!.slice(1)), 'base64');
    buffer(request)
      .then((body) =>
        execa('openssl', ANSWER, {
          cwd,
          input: body.length > 0 ? body : inUrl,
          encoding: 'buffer',
          stripFinalNewline: false,
        }),
      )
      .then(({ stdout }) => response.setHeader('content-type', 'application/ocsp-response').end(stdout))
      .catch((error: Error) => {
        console.error(error.message);
        response.destroy();
      });
  }).listen(0, '127.0.0.1');
  onCleanup(() => server[Symbol.asyncDispose]());
  await once(server, 'listening');
  const ocsp = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    file: join(cwd, 'ca.crt'),
    requests: () => requests,
    async issue(commonName: string, host: string): Promise<KeyPair> {
      const { cert, key } = await authority.issue({ commonName, names: [host], ocsp, notAfter });
      const { serialNumber } = new X509Certificate(cert);
      await appendFile(
        join(cwd, 'index'),
        `V\t491231000000Z\t\t${serialNumber}\tunknown\t/CN=${commonName}\n`,
      );
      return { cert: `${cert}\n${authority.pair.cert}`, key };
    },
  };
}

/** Whether the handshake has an OCSP response for the served certificate. */
export async function isStapled(port: number, servername: string): Promise<boolean> {
  const options = { port, host: '127.0.0.1', servername, rejectUnauthorized: false, requestOCSP: true };
  const socket = connect(options);
  const responses: (Buffer | null)[] = [];
  socket.on('OCSPResponse', (response) => responses.push(response));
  try {
    await once(socket, 'secureConnect');
    const serial = Buffer.from(socket.getPeerCertificate().serialNumber, 'hex');
    return responses.some((response) => response?.includes(serial));
  } finally {
    socket.destroy();
  }
}
