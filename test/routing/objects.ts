import type { KubeObject } from '@haptic/core/contract';
import { ingress } from '../support/objects.ts';
import { ingressObjects, serviceObject, sliceObject } from './rules.ts';

export const namespace = 'shop';
export const ingressclasses = ingressObjects([])['ingressclasses']!;

/** An Ingress with one rule for each text such as `Prefix shop.test/cart web`. The host may be empty; `web:NAME` names a port. */
export function ingressOf(name: string, rules: readonly string[], metadata: object = {}): KubeObject {
  return ingress(name, { namespace, metadata, spec: { rules: rules.map(ruleOf) } });
}

function ruleOf(text: string): object {
  const [, pathType, host, path, name, port] = /^(\w+) ([^/]*)(\S+) ([^:]+):?(.*)$/.exec(text)!;
  const backend = { service: { name, port: port ? { name: port } : { number: 80 } } };
  return { ...(host && { host }), http: { paths: [{ path, pathType, backend }] } };
}

export interface App {
  /** One EndpointSlice each: a port of 127.0.0.1, and further fields of the endpoint. */
  readonly endpoints: readonly {
    readonly port: number;
    readonly addressType?: string;
    readonly [field: string]: unknown;
  }[];
  /** Fields of the Service's spec. */
  readonly spec?: object;
}

type Objects = Readonly<
  Record<'ingressclasses' | 'ingresses' | 'services' | 'endpointslices', readonly KubeObject[]>
>;

/** For each name a Service with endpoints, and an Ingress for the host `<name>.test`. A number is the port of the only endpoint. */
export function apps(byName: Readonly<Record<string, App | number>>): Objects {
  const all = Object.entries(byName).map(([name, app]): App & { name: string } => {
    return { name, ...(typeof app === 'number' ? { endpoints: [{ port: app }] } : app) };
  });
  return {
    ingressclasses,
    ingresses: all.map(({ name }) => ingressOf(name, [`Prefix ${name}.test/ ${name}`])),
    services: all.map(({ name, spec }) => ({
      ...serviceObject({ namespace, name }),
      spec: { ports: [{ name: 'http', port: 80 }], ...spec },
    })),
    endpointslices: all.flatMap(({ name, endpoints }) =>
      endpoints.map(({ port, addressType = 'IPv4', ...endpoint }, index) => {
        const slice = sliceObject({ namespace, name }, port);
        const metadata = { ...slice.metadata, name: `${name}-${index}` };
        return { ...slice, metadata, addressType, endpoints: [{ addresses: ['127.0.0.1'], ...endpoint }] };
      }),
    ),
  };
}
