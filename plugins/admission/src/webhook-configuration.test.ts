import type { WatchContent } from '@haptic/core/contract';
import { describe, expect, test } from 'vitest';
import { webhookConfiguration, type WebhookTarget } from './webhook-configuration.ts';

const watch: WatchContent = {
  apiVersions: ['v1'],
  resources: 'configmaps',
  optional: false,
  indexBy: [],
  namespaces: [],
  ignoreFields: [],
  admission: true,
  debounce: 0,
};

interface Webhook {
  readonly name: string;
  readonly namespaceSelector?: object;
  readonly objectSelector?: object;
  readonly matchConditions: readonly { readonly name: string; readonly expression: string }[];
}

function webhooks(
  watches: Readonly<Record<string, Partial<WatchContent>>>,
  more: Partial<WebhookTarget> = {},
): readonly Webhook[] {
  const whole = Object.entries(watches).map(([name, part]) => [name, { ...watch, ...part }] as const);
  const target = { name: 'haptic', clientConfig: {}, ingressClasses: ['haptic'], ...more };
  const made = webhookConfiguration(target, Object.fromEntries(whole));
  return (made as { readonly webhooks: readonly Webhook[] }).webhooks;
}

describe('a webhook configuration', () => {
  test.each([
    [500, 10],
    [9_000, 10],
    [14_500, 16],
    [29_000, 30],
  ])('lets API servers wait for a deadline of %i ms', (deadlineMs, timeoutSeconds) => {
    expect(webhooks({ pages: {} }, { deadlineMs })).toMatchObject([{ timeoutSeconds }]);
  });

  test('has a webhook with a valid domain name for each watch', () => {
    const names = webhooks({ pages: {}, Pages: {}, tls_pages: {}, _: {}, silent: { admission: false } }).map(
      ({ name }) => name,
    );
    expect(new Set(names).size).toBe(4);
    expect(names[0]).toBe('pages.admission.haproxy-haptic.org');
    for (const name of names) {
      expect(name).toMatch(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?\.admission\.haproxy-haptic\.org$/);
    }
  });

  test('selects exactly the objects of the watch', () => {
    const [selecting, all] = webhooks({
      selecting: { namespaces: ['a', 'b'], labelSelector: 'app in (x, y), tier!=z, !old, new, size>3' },
      all: {},
    });
    expect(selecting).toMatchObject({
      namespaceSelector: {
        matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'In', values: ['a', 'b'] }],
      },
      objectSelector: {
        matchExpressions: [
          { key: 'app', operator: 'In', values: ['x', 'y'] },
          { key: 'tier', operator: 'NotIn', values: ['z'] },
          { key: 'old', operator: 'DoesNotExist' },
          { key: 'new', operator: 'Exists' },
        ],
      },
    });
    expect(all).not.toHaveProperty('namespaceSelector');
    expect(all).not.toHaveProperty('objectSelector');
  });

  test('never sends the Secrets and ConfigMaps that controllers need', () => {
    const own = { namespace: 'here', names: ['haptic-ca'] };
    const watches = { certificates: { resources: 'secrets' }, routes: { resources: 'ingresses' } };
    const conditions = webhooks(watches, { own }).map(({ matchConditions }) =>
      matchConditions.find(({ name }) => name === 'not-of-the-installation'),
    );
    expect(conditions).toEqual([
      {
        name: 'not-of-the-installation',
        expression: 'request.namespace != "here" || !(request.name in ["haptic-ca"])',
      },
      undefined,
    ]);
  });

  test('has no namespace selector for Namespaces', () => {
    expect(webhooks({ names: { resources: 'namespaces', namespaces: ['a'] } })[0]).not.toHaveProperty(
      'namespaceSelector',
    );
  });
});
