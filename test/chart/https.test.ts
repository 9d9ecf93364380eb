import { expect, test } from 'vitest';
import { render } from './helm.ts';

test('service.http3 opens UDP in the Service, the pods, their policy and the configuration', async () => {
  const values = {
    service: { http3: true },
    haproxy: { hostPorts: { https: 443 } },
    networkPolicies: { enabled: true },
  };
  const objects = await render({ values });
  const text = (kind: string, name?: string): string => JSON.stringify(objects.one(kind, name));
  const udp = { name: 'http3', protocol: 'UDP' };
  expect(objects.one('Service', 'haptic').spec.ports).toContainEqual({ ...udp, port: 443, targetPort: 8443 });
  const [haproxy] = objects.one('Deployment', 'haptic-haproxy').spec.template.spec.containers;
  expect(haproxy.ports).toContainEqual({ ...udp, containerPort: 8444, hostPort: 443 });
  const { listeners } = objects.one('HAProxyTemplateConfig').spec.settings.ssl;
  expect(Object.values(listeners)).toEqual([{ bind: ':8443' }, { bind: ':8444' }]);
  for (const port of [8443, 8444])
    expect(text('NetworkPolicy', 'haptic-haproxy')).toContain(`"port":${port},"protocol":"UDP"`);
  expect(text('HAProxyTemplateConfig')).toContain('"http3":{"enabled":true}');
});

test('a controller for other namespaces watches only the shared Secret in its own', async () => {
  const objects = await render({ values: { watchNamespaces: ['shop'] } });
  expect(objects.one('HAProxyTemplateConfig')).toMatchObject({
    spec: {
      settings: { ssl: { sharedSecret: 'ingress/haptic-https' } },
      watchedResources: {
        sharedsecret: { namespaces: ['ingress'], fieldSelector: 'metadata.name=haptic-https' },
      },
    },
  });
  const rule = {
    apiGroups: [''],
    resources: ['secrets'],
    resourceNames: ['haptic-https'],
    verbs: ['list', 'watch'],
  };
  expect(objects.one('Role', 'haptic-controller')).toHaveProperty('rules', expect.arrayContaining([rule]));
});
