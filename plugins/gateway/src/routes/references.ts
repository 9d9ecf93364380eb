import type { KubeObject } from '@haptic/core/contract';
import { readService, type BackendFeatures, type BackendRef, type BackendTls } from '@haptic/routing';
import { Fault, isFault, namespaceOf, type Reference } from '../api/common.ts';
import type { ServiceRef } from '../api/route.ts';
import type { Gateway } from '../gateways/gateway.ts';
import { sliceName } from '../gateways/service.ts';
import { tlsPoliciesOf, type TlsPolicy } from '../policies/backend-tls.ts';
import { routePolicyOf } from '../policies/route-policy.ts';
import { dataOf } from '../reading/certificates.ts';
import { find, type Lookups } from '../reading/lookups.ts';
import { missingGrant } from '../reading/permissions.ts';

/** Resolves one route's references, such as backendRefs, on one Gateway. Collects the errors and BackendTLSPolicies for statuses. */
export class References {
  readonly faults: Fault[] = [];
  readonly tlsPolicies: TlsPolicy[] = [];
  readonly route: KubeObject;
  readonly #gateway: Gateway;
  readonly #lookups: Lookups;

  constructor(route: KubeObject, gateway: Gateway, lookups: Lookups) {
    this.route = route;
    this.#gateway = gateway;
    this.#lookups = lookups;
  }

  /** Undefined if the backend must get no traffic. @param mayEncrypt False where a BackendTLSPolicy does not apply. */
  backend(ref: ServiceRef, wanted: BackendFeatures = {}, mayEncrypt = true): BackendRef | undefined {
    const found = this.#noted(this.#service(ref));
    if (found === undefined) return undefined;
    const { service, port, portName } = found;
    const tls = mayEncrypt ? this.#tls(service, portName) : undefined;
    if (isFault(tls)) return undefined;
    const features = { ...wanted, ...(tls && { tls }) };
    return {
      namespace: namespaceOf(service),
      service: ref.name,
      port,
      ...(Object.keys(features).length > 0 && { features }),
    };
  }

  policy(ref: Reference) {
    return this.#noted(routePolicyOf(this.route, ref, this.#lookups));
  }

  #noted<T>(value: T | Fault): T | undefined {
    if (!isFault(value)) return value;
    this.faults.push(value);
    return undefined;
  }

  #service(ref: ServiceRef) {
    const { group, kind, name, port, namespace = namespaceOf(this.route) } = ref;
    const fault = (reason: string, problem: string): Fault =>
      new Fault(reason, `${kind} ${namespace}/${name} ${problem}`);
    if (group !== '' || kind !== 'Service') return fault('InvalidKind', 'is no Service of the core group');
    const refusal = missingGrant(this.route, ref, this.#lookups);
    if (refusal) return refusal;
    const service = find(this.#lookups, 'services', namespace, name);
    const spec = service && readService(service)?.spec;
    if (service === undefined || spec === undefined) return fault('BackendNotFound', 'does not exist');
    // A Gateway's own Service as a backend would form a loop that exhausts HAProxy's connections.
    if (find(this.#lookups, 'gatewaySlices', namespace, sliceName(name, 'IPv4')))
      return fault('InvalidKind', 'belongs to a Gateway, and would lead back to HAProxy');
    if (port === undefined) return fault('BackendNotFound', 'is named without a port');
    const isExternal = spec.type === 'ExternalName';
    if (isExternal && !(isHttp(this.route) && this.#lookups.ask(({ settings }) => settings.externalNames))) {
      return fault(
        'InvalidKind',
        'has type ExternalName, which needs settings.externalNames and a route for HTTP or gRPC',
      );
    }
    const protocol = this.route.kind === 'UDPRoute' ? 'UDP' : 'TCP';
    const listed = spec.ports.find((one) => one.port === port && (one.protocol ?? 'TCP') === protocol);
    if (listed === undefined && !isExternal)
      return fault('BackendNotFound', `has no ${protocol} port ${port}`);
    return { service, port, portName: listed?.name ?? '' };
  }

  /** TLS to a Service port. A fault is reported on the policy or the Gateway, and never falls back to an unencrypted connection. */
  #tls(service: KubeObject, portName: string): BackendTls | Fault | undefined {
    const policies = tlsPoliciesOf(service, portName, this.#lookups);
    this.tlsPolicies.push(...policies);
    const tls = policies[0]?.unresolved ?? policies[0]?.tls;
    const { clientCertificate } = this.#gateway;
    if (tls === undefined || isFault(tls) || clientCertificate === undefined) return tls;
    if (isFault(clientCertificate)) return clientCertificate;
    const { secret } = clientCertificate;
    const pem = ['tls.crt', 'tls.key']
      .map((key) => `${dataOf(secret, key).replaceAll('\r', '').trim()}\n`)
      .join('');
    return { ...tls, clientCertificate: { secret: `${namespaceOf(secret)}/${secret.metadata.name}`, pem } };
  }
}

export const isHttp = ({ kind }: KubeObject): boolean => kind === 'HTTPRoute' || kind === 'GRPCRoute';
