import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { documents, endpoints } from '../support/yaml-objects.ts';
import { answer, renameIntoPlace } from '../e2e/site.ts';
import { origin } from '../haproxy/origin.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { issue } from '../routing/tls-site.ts';
import { secret, secureIngress, secureUp, soon } from './secure-up.ts';

const PATH = '/.well-known/acme-challenge/Qm9-x_3kTz7';

/** What cert-manager 1.21 creates for a challenge. An Issuer with `class` names it by an annotation; a feature gate chooses the path type. */
function solverObjects(name: string, port: number, isLegacy: boolean): string {
  const labels = { 'acme.cert-manager.io/http01-solver': 'true' };
  const metadata = { name, namespace: 'default', generateName: 'cm-acme-http-solver-', labels };
  const annotations = {
    'nginx.ingress.kubernetes.io/whitelist-source-range': '0.0.0.0/0,::/0',
    ...(isLegacy && { 'kubernetes.io/ingress.class': 'haptic' }),
  };
  const backend = { service: { name, port: { number: 8089 } } };
  const paths = [{ path: PATH, pathType: isLegacy ? 'ImplementationSpecific' : 'Exact', backend }];
  const ingress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { ...metadata, annotations },
    spec: {
      ...(!isLegacy && { ingressClassName: 'haptic' }),
      rules: [{ host: 'shop.test', http: { paths } }],
    },
  };
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { ...metadata, annotations: { 'auth.istio.io/8089': 'NONE' } },
    spec: { type: 'NodePort', selector: labels, ports: [{ name: 'http', port: 8089, targetPort: 8089 }] },
  };
  const slice = endpoints(name, port).replace("name: ''", 'name: http');
  return documents(`${JSON.stringify(ingress)}\n`, `${JSON.stringify(service)}\n`, slice);
}

forEachVersion(({ binary }) => {
  test("cert-manager's HTTP-01 solver is reached for the first certificate, and despite the redirect for the next", async () => {
    const { run, dir, put, untilServed, reloads } = await secureUp(binary, {
      objects: [secureIngress('shop')],
    });
    const untilAnswers = (path: string, wanted: string | number): Promise<unknown> =>
      until(async () => (await answer(run.port, 'shop.test', path)) === wanted, {
        ...soon,
        what: `${path}: ${wanted}`,
      });
    for (const [round, isLegacy, others] of [
      ['first', true, 'app'],
      ['second', false, 308],
    ] as const) {
      const solver = await origin(round);
      await renameIntoPlace(
        dir,
        'solver.yaml',
        solverObjects(`cm-acme-http-solver-${round}`, solver.port, isLegacy),
      );
      await untilAnswers(PATH, round);
      await untilAnswers('/', others);
      await rm(join(dir, 'solver.yaml'));
      await put(secret('shop', await issue(round, ['shop.test'])));
      await untilServed('shop.test', round);
      await untilAnswers(PATH, 'app');
    }
    expect(reloads()).toEqual([]);
  });
}, versionsOfOwnLogic);
