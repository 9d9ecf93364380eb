import 'reflect-metadata';
import { KeyObject, webcrypto } from 'node:crypto';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as x509 from '@peculiar/x509';
import { startApplications, type Application, type KeyPair } from './applications.ts';
import { standInIssuer } from './issuer.ts';
import { endpointSlice, startOrigins } from './origins.ts';

/** A configuration that changes nothing. */
export const NO_SETTINGS = 'settings: {}\n';

export interface Playground {
  /** The folders of objects, and that of the configuration, for `haptic up`. */
  readonly resources: readonly string[];
  readonly config: string;
  /** A host configuration that lets the controller fetch from the stand-in of an identity provider. */
  readonly hostConfig: string;
  stop(): void;
}

/**
 * Starts the servers of the quickstart and the guides, and writes their objects to `generated`, since their ports differ at each start.
 * The user's files in `folder` stay.
 */
export async function startPlayground(
  folder: string,
  generated: string,
  issuerPort = 5556,
): Promise<Playground> {
  const [objects, config] = [join(folder, 'objects'), join(folder, 'config')];
  for (const path of [objects, config]) await mkdir(path, { recursive: true });
  if ((await readdir(config)).length === 0) await writeFile(join(config, 'settings.yaml'), NO_SETTINGS);
  const vault = await selfSigned('vault.localhost');
  await writeFile(join(folder, 'vault.crt'), vault.cert);

  const quickstart = await startOrigins(['hello', 'shop', 'cart']);
  const guides = await startApplications(vault);
  for (const origin of quickstart.origins)
    await writeFile(join(generated, `${origin.service}.json`), endpointSlice(origin));
  const documents = guides.applications.flatMap(objectsOf).map((object) => JSON.stringify(object));
  await writeFile(join(generated, 'applications.yaml'), `${documents.join('\n---\n')}\n`);
  // If the port is taken, only the guide to logins fails.
  const issuer = standInIssuer(`http://127.0.0.1:${issuerPort}`).on('error', () => undefined);
  issuer.listen(issuerPort, '127.0.0.1').unref();
  const hostConfig = join(folder, 'haptic.config.json');
  const options = { allowHosts: ['127.0.0.1'], allowAddresses: ['127.0.0.1'] };
  await writeFile(hostConfig, JSON.stringify({ plugins: [{ use: '@haptic/http-store', options }] }));
  return {
    resources: [join(import.meta.dirname, 'resources'), generated, objects],
    config,
    hostConfig,
    stop() {
      issuer.close();
      quickstart.stop();
      guides.stop();
    },
  };
}

/** The Service, and an EndpointSlice for each pod: their ports differ. */
function objectsOf({ name, namespace = 'default', port, pods }: Application): readonly object[] {
  const slices = pods.map((podPort, index) => ({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: `${name}-${index}`, namespace, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: [{ ...port, name: '', port: podPort }],
    endpoints: [
      { addresses: ['127.0.0.1'], targetRef: { kind: 'Pod', namespace, name: `${name}-${index}` } },
    ],
  }));
  return [
    { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace }, spec: { ports: [port] } },
    ...slices,
  ];
}

async function selfSigned(host: string): Promise<KeyPair> {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const extensions = [
    new x509.BasicConstraintsExtension(true),
    new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: host }]),
  ];
  const certificate = await x509.X509CertificateGenerator.createSelfSigned(
    { name: `CN=${host}`, keys, signingAlgorithm: algorithm, extensions },
    webcrypto,
  );
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' });
  return { cert: `${certificate.toString('pem')}\n`, key: key.toString() };
}
