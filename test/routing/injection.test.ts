import type { Fixtures, Rendered } from '@haptic/core/contract';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { fuzzStrings } from './injection.ts';
import { apps, ingressOf, namespace } from './objects.ts';
import { siteRenderer, writeFiles } from '../support/proxy.ts';
import { isSoak } from '../support/soak.ts';
import { tlsSecret } from './tls-secrets.ts';

const authority = await CertificateAuthority.create('authority');
const pair = await authority.issue({ commonName: 'web', names: ['web.test'] });
const endpoint = {
  port: 8080,
  targetRef: { kind: 'Pod', name: 'pod' },
  zone: 'north',
  hints: { forZones: [{ name: 'north' }] },
};
const ports = [{ name: 'http', port: 80, protocol: 'TCP', appProtocol: 'https', targetPort: 'target' }];
const all = apps({
  bystander: 8080,
  web: {
    endpoints: [endpoint],
    spec: {
      ports,
      type: 'ClusterIP',
      clusterIP: 'None',
      sessionAffinity: 'None',
      ipFamilies: ['IPv4'],
      selector: { app: 'a' },
    },
  },
  far: { endpoints: [], spec: { type: 'ExternalName', externalName: 'localhost' } },
});
const metadata = {
  uid: 'uid',
  creationTimestamp: '2030-01-01T00:00:00Z',
  labels: { a: 'label' },
  annotations: { a: 'note' },
};
const ingress = ingressOf('app', ['Prefix web.test/a web:http', 'Exact *.far.test/b far'], metadata);
const spec = {
  ...(ingress['spec'] as object),
  tls: [{ hosts: ['web.test'], secretName: 'secret' }],
  defaultBackend: { resource: { apiGroup: 'group', kind: 'Bucket', name: 'bucket' } },
};
const objects: Fixtures = {
  ...all,
  ingresses: [all.ingresses[0]!, { ...ingress, spec }],
  certificates: [tlsSecret(namespace, 'secret', pair)],
};
const settings = {
  accessLog: 'json',
  externalNames: true,
  topologyHints: true,
  ssl: { listeners: { 'i80-tls': { bind: ':8443' } } },
};
const listeners = { i80: { bind: ':8080' } };
const bystander = /^(?!backend).*bystander/;

forEachVersion(({ minor, binary }) => {
  test(
    'fault 80: no text in an Ingress, Service, EndpointSlice or name of a Secret changes the structure',
    { timeout: 600_000 },
    async () => {
      const dir = await tempDir();
      const render = await siteRenderer({ config: { settings } }, { listeners, version: `${minor}.0`, dir });
      const checked = new Set<string>();
      const check = async (rendered: Rendered): Promise<void> => {
        if (checked.has(rendered.plan.id)) return;
        checked.add(rendered.plan.id);
        await writeFiles(dir, rendered);
        await execa(binary, ['-c', '-C', dir, '-f', 'haproxy.cfg']);
      };
      const fields = /^(?:\w+\.[12]\.|certificates\.0\.metadata)/;
      const { renders, faults } = await fuzzStrings({
        objects,
        render,
        fields,
        bystander,
        ...(isSoak && { check }),
      });
      console.log(`${renders} hostile renders; HAProxy ${minor} checked ${checked.size} different results`);
      expect(faults).toEqual([]);
      expect(renders).toBeGreaterThan(1000);
    },
  );
}, versionsOfOwnLogic);

test('the fuzz finds a template that does not escape', async () => {
  const template =
    '{% for i in ingress.ingresses %}\ndescription {{ (i.annotations.a ?? "-") | raw }}\n{% endfor %}\n';
  const config = { templateSnippets: { 'frontend-before-note': { template } } };
  const render = await siteRenderer({ config }, { listeners, version: '3.4.0', dir: '/base' });
  const { faults } = await fuzzStrings({ objects, render, fields: /annotations/, bystander });
  expect(faults.join('\n')).toMatch(/blank: Error: added haproxy.cfg: description with 5 words/);
});
