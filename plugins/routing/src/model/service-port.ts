import type { KubeObject } from '@haptic/core/contract';
import { readService, type Service } from './kube-objects.ts';

/** A port of a Service, by number or name. */
export type PortName = { readonly number: number } | { readonly name: string };

export type ServicePort = Service['spec']['ports'][number];

/** The number of a port of a Service; undefined if the Service has no such port. */
export function servicePort(service: KubeObject, wanted: PortName): number | undefined {
  const found = readService(service)?.spec.ports.find((port) =>
    'number' in wanted ? port.port === wanted.number : port.name === wanted.name,
  );
  return found?.port;
}

/** The port with this number. A Service may have one for each protocol; TCP is preferred. */
export function portOf(service: Service, number: number): ServicePort | undefined {
  const ports = service.spec.ports.filter(({ port }) => port === number);
  return ports.find(({ protocol = 'TCP' }) => protocol === 'TCP') ?? ports[0];
}

/** Services of type ExternalName name a host and have no endpoints. */
export function isExternalName(service: KubeObject): boolean {
  return readService(service)?.spec.type === 'ExternalName';
}
