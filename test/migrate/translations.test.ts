import type { KubeObject } from '@haptic/core/contract';
import { memoryLog } from '@haptic/core/testing';
import { expect, test } from 'vitest';
import { namePrefix } from '../../lib/migrate/src/cases/objects.ts';
import { shippedCases, type Case } from '../../lib/migrate/src/cases/case-table.ts';
import { runCases } from '../../lib/migrate/src/cases/run-cases.ts';
import type { SiteContent, SiteOptions } from '../../lib/migrate/src/cases/site.ts';
import type { IngressReport } from '../../lib/migrate/src/report.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { ingress, NGINX, plan } from './plan.ts';

// An invalid value is not translated, so its Event is gone. Shares and large bodies take long and add nothing here.
const cases = (await shippedCases()).filter(({ requests }) =>
  requests.every(
    ({ ours, times = 1, body = 0 }) =>
      !(typeof ours === 'string' && ours.includes('Event')) && times < 500 && body < 100_000,
  ),
);

/** The content with the written objects in place of its Ingresses, and without the library of their controller. */
async function translated(
  { objects, annotations, settings }: SiteContent,
  to: 'ingress' | 'gateway',
  reports: IngressReport[] = [],
): Promise<SiteContent> {
  const written = await plan(objects, { from: annotations[0]!, to, set: settings });
  reports.push(...written.report.ingresses);
  const controller = 'haproxy-haptic.org/ingress-controller';
  const ingressClass = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    metadata: { name: 'haptic' },
    spec: { controller },
  };
  const others = (objects as KubeObject[]).filter(({ kind }) => kind !== 'Ingress');
  return { objects: [...others, ...written.objects, ingressClass], annotations: [], settings };
}

forEachVersion(({ binary: haproxy }) => {
  const failures = async (some: readonly Case[], translate: NonNullable<SiteOptions['translate']>) => {
    const rows = await runCases(some, {
      haproxy,
      translate,
      log: memoryLog(),
      signal: new AbortController().signal,
    });
    expect(rows.length).toBeGreaterThan(150);
    return rows.filter(({ outcome }) => outcome === 'failed');
  };

  test('Ingresses in the spelling of HAPTIC give the answers of the case table', async () => {
    expect(await failures(cases, (content) => translated(content, 'ingress'))).toEqual([]);
  });

  test('objects of Gateway API give these answers, or the report says why not', async () => {
    const reports: IngressReport[] = [];
    const wrong = await failures(
      cases.filter(({ id }) => id !== 'mirror'),
      async (content, { https }) => ({
        ...(await translated(content, 'gateway', reports)),
        settings: {
          ...content.settings,
          ssl: {},
          gateway: { addresses: ['127.0.0.1'], lowPortOffset: https - 443 },
        },
      }),
    );
    const unexplained = wrong.filter(({ id }) => {
      const own = reports.filter(({ name }) =>
        name.startsWith(namePrefix(cases.find((one) => one.id === id)!)),
      );
      // All Ingresses of ingress-nginx have the remark on headers, so it explains only their case.
      return !own
        .flatMap(({ items }) => items)
        .some(
          ({ name, kind, message }) =>
            kind === 'missing' ||
            (message.includes('Gateway API') && (name !== 'proxyHeaders' || id === 'headers')),
        );
    });
    expect(unexplained).toEqual([]);
    expect(wrong.length).toBeLessThan(75);
    expect(
      wrong.filter(({ expected, answer }) => /^(40[013]|5)/.test(expected) && answer.startsWith('2')),
      'opened',
    ).toEqual([]);
  });
}, versionsOfOwnLogic);

test('a protection without an equal in Gateway API keeps its match and loses its backend', async () => {
  const { objects, report } = await plan([ingress('a', { [`${NGINX}auth-tls-secret`]: 'default/ca' })], {
    to: 'gateway',
  });
  expect(report.ingresses[0]?.verdict).toBe('blocked');
  expect(objects.find(({ kind }) => kind === 'HTTPRoute')).toHaveProperty('spec.rules', [
    { matches: [{ path: { type: 'PathPrefix', value: '/app' } }] },
  ]);
});

test('a password is kept in Gateway API although the folder lacks its Secret', async () => {
  const { objects } = await plan(
    [ingress('a', { [`${NGINX}auth-type`]: 'basic', [`${NGINX}auth-secret`]: 'users' })],
    { to: 'gateway' },
  );
  expect(objects.find(({ kind }) => kind === 'HAProxyRoutePolicy')).toHaveProperty(
    'spec.basicAuth.secretName',
    'users',
  );
});
