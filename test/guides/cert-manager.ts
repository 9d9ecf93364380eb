import { parseAllDocuments } from 'yaml';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { asYaml, ingress, kubeObject, secret } from '../support/objects.ts';
import type { Reader } from './reader.ts';

const HOST = 'app.example.com';
const CHALLENGE = '/.well-known/acme-challenge/Qm9-x_3kTz7';

interface Issuer {
  readonly spec: {
    readonly acme: {
      readonly solvers: readonly [{ readonly http01: { ingress?: object; gatewayHTTPRoute?: object } }];
    };
  };
}

/** Stands in for cert-manager: routes a challenge as the Issuer of the objects says, asks for it over http, and issues the certificate. */
export async function certManager(reader: Reader, objects: string): Promise<void> {
  const { http01 } = (parseAllDocuments(objects)[0]!.toJS() as Issuer).spec.acme.solvers[0];
  const rules = [
    { matches: [{ path: { type: 'Exact', value: CHALLENGE } }], backendRefs: [{ name: 'api', port: 80 }] },
  ];
  const solver = http01.ingress
    ? ingress('solver', {
        host: HOST,
        paths: { [CHALLENGE]: 'api' },
        pathType: 'Exact',
        spec: http01.ingress,
      })
    : kubeObject('gateway.networking.k8s.io/v1', 'HTTPRoute', 'solver', {
        spec: { ...http01.gatewayHTTPRoute, hostnames: [HOST], rules },
      });
  const path = 'playground/objects/cert-manager.yaml';
  await reader.take({ kind: 'save', path, text: asYaml([solver]) });
  await reader.take({
    kind: 'run',
    command: `curl http://${HOST}${CHALLENGE}`,
    answer: `api got GET ${CHALLENGE}`,
  });

  const authority = await CertificateAuthority.create('acme');
  const { cert, key } = await authority.issue({ commonName: HOST, names: [HOST] });
  const issued = secret('app-tls', { 'tls.crt': cert, 'tls.key': key }, { type: 'kubernetes.io/tls' });
  await reader.take({ kind: 'save', path, text: asYaml([issued]) });
  await reader.publish(authority.pair.cert, http01.ingress ? 8443 : 10_443);
}
