import type { KubeObject } from '@haptic/core/contract';
import { serviceObject, sliceObject } from '../routing/rules.ts';

export const GROUP = 'gateway.networking.k8s.io';
export const CONTROLLER = 'haproxy-haptic.org/gateway-controller';

/** @param id `namespace/name`, or a name in `default`. @param second The seconds of its creationTimestamp. */
export function object(kind: string, id: string, spec: object, second = 0): KubeObject {
  const [name = '', namespace = 'default'] = id.split('/').toReversed();
  const creationTimestamp = new Date(Date.UTC(2030, 0, 1, 0, 0, second)).toISOString();
  const apiVersion = kind === 'HAProxyRoutePolicy' ? 'haproxy-haptic.org/v1alpha1' : `${GROUP}/v1`;
  return { apiVersion, kind, metadata: { namespace, name, creationTimestamp }, spec };
}

export const gatewayClass: KubeObject = {
  ...object('GatewayClass', '', { controllerName: CONTROLLER }),
  metadata: { name: 'haptic' },
};

export function gateway(id: string, listeners: readonly object[], more: object = {}, second = 0): KubeObject {
  const named = listeners.map((listener, index) => ({
    name: `l${index}`,
    port: 80,
    protocol: 'HTTP',
    ...listener,
  }));
  return object('Gateway', id, { gatewayClassName: 'haptic', listeners: named, ...more }, second);
}

export const to = (name: string) => ({ backendRefs: [{ name, port: 80 }] });

/** A route of the Gateway `main`. */
export function route(
  name: string,
  rules: readonly object[],
  more: object = {},
  kind = 'HTTPRoute',
): KubeObject {
  return object(kind, name, { parentRefs: [{ name: 'main' }], rules, ...more });
}

/** A Service with the port 80 and one endpoint on the loopback interface. */
export function backend(name: string, port: number, namespace = 'default'): readonly KubeObject[] {
  return [serviceObject({ namespace, name }), sliceObject({ namespace, name }, port)];
}

export function core(kind: string, name: string, data: object): KubeObject {
  return { apiVersion: 'v1', kind, metadata: { namespace: 'default', name }, data };
}

export { asYaml } from './objects.ts';
