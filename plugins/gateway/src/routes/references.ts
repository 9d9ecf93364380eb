import type { KubeObject } from '@haptic/core/contract';
import { perObject } from '@haptic/collections';
import { readService, type BackendFeatures, type BackendRef } from '@haptic/routing';
import { Fault, isFault, namespaceOf } from '../api/common.ts';
import type { ServiceRef } from '../api/route.ts';
import { keyOfParent } from '../gateways/route-parents.ts';
import { sliceName } from '../gateways/service.ts';
import type { Topology } from '../gateways/topology.ts';
import { tlsPoliciesOf, type TlsPolicy } from '../policies/backend-tls.ts';
import { RoutePolicies, type ServicesOf } from '../policies/route-policies.ts';
import { dataOf } from '../reading/certificates.ts';
import { find, type Lookups } from '../reading/lookups.ts';
import { missingGrant } from '../reading/permissions.ts';

/** The values of `appProtocol` for which a backend without a BackendTLSPolicy gets TLS, unverified. */
const ENCRYPTED = new Set(['https', 'grpcs', 'wss', 'kubernetes.io/wss']);
const WEB_SOCKETS = new Set(['kubernetes.io/ws', 'kubernetes.io/wss']);

/** Resolves one route's references, such as backendRefs, on one Gateway. Collects the errors and BackendTLSPolicies for statuses. */
export class References {
  readonly faults: Fault[] = [];
  readonly notices: Fault[] = [];
  readonly tlsPolicies: TlsPolicy[] = [];
  readonly route: KubeObject;
  readonly policies: RoutePolicies;
  readonly #gateway: KubeObject;
  readonly #lookups: Lookups<Topology>;

  constructor(route: KubeObject, gateway: KubeObject, lookups: Lookups<Topology>) {
    this.route = route;
    this.#gateway = gateway;
    this.#lookups = lookups;
    this.policies = new RoutePolicies(route, gateway, servicesOn(gateway), lookups, this.faults);
  }

  /** Undefined if the backend must get no traffic. @param mayEncrypt False where a BackendTLSPolicy does not apply. */
  backend(ref: ServiceRef, wanted: BackendFeatures = {}, mayEncrypt = true): BackendRef | undefined {
    const found = this.#noted(this.#service(ref));
    if (found === undefined) return undefined;
    const { service, port, portName, appProtocol } = found;
    const spoken = this.#noted(spokenTo(ref, appProtocol, wanted));
    const tls = this.#noted(mayEncrypt ? this.#tls(service, portName) : {});
    if (spoken === undefined || tls === undefined) return undefined;
    const features = { ...spoken, ...tls };
    return {
      namespace: namespaceOf(service),
      service: ref.name,
      port,
      ...(Object.keys(features).length > 0 && { features }),
    };
  }

  /** The size of bodies that an auth service gets. Reports one that does not fit into HAProxy's buffer. */
  forwardedBody(bytes: number): { readonly maxBody?: number } {
    if (bytes === 0) return {};
    const most = this.#lookups.ask(largestBody);
    if (bytes > most)
      this.notices.push(
        new Fault(
          'PartlyUnsupportedValue',
          `forwardBody.maxSize is ${bytes}, but bodies above ${most} bytes get 413; see settings.limits.headerBytes`,
        ),
      );
    return { maxBody: bytes };
  }

  /** Reports a part of the route that has no effect. */
  ignore(message: string): void {
    this.notices.push(new Fault('Ignored', message));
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
    if (isExternal && !(isHttp(this.route) && this.#lookups.ask(allowsExternalNames))) {
      return fault(
        'InvalidKind',
        'has type ExternalName, which needs settings.externalNames and a route for HTTP or gRPC',
      );
    }
    const protocol = this.route.kind === 'UDPRoute' ? 'UDP' : 'TCP';
    const listed = spec.ports.find((one) => one.port === port && (one.protocol ?? 'TCP') === protocol);
    if (listed === undefined && !isExternal)
      return fault('BackendNotFound', `has no ${protocol} port ${port}`);
    return {
      service,
      port,
      portName: listed?.name ?? '',
      appProtocol: listed?.appProtocol?.toLowerCase() ?? '',
    };
  }

  /** TLS to a Service port. A fault never falls back to an unencrypted connection. */
  #tls(service: KubeObject, portName: string): Pick<BackendFeatures, 'tls'> | Fault {
    const { inForce: policy, all } = tlsPoliciesOf(service, portName, this.#lookups);
    this.tlsPolicies.push(...all);
    if (policy === undefined) return {};
    const unusable = (why: string): Fault =>
      new Fault('InvalidBackendTLS', `Service ${namespaceOf(service)}/${service.metadata.name}: ${why}`);
    const tls = policy.unresolved ?? policy.tls;
    if (isFault(tls))
      return unusable(
        `the BackendTLSPolicy ${policy.object.metadata.name} is invalid; its status has the reason`,
      );
    const key = keyOfParent(this.#gateway);
    const clientCertificate = this.#lookups.ask(clientCertificateOf(key), key);
    if (clientCertificate === undefined) return { tls };
    if (isFault(clientCertificate)) return unusable('the clientCertificateRef of the Gateway is invalid');
    const { secret } = clientCertificate;
    const pem = ['tls.crt', 'tls.key']
      .map((key) => `${dataOf(secret, key).replaceAll('\r', '').trim()}\n`)
      .join('');
    return {
      tls: { ...tls, clientCertificate: { secret: `${namespaceOf(secret)}/${secret.metadata.name}`, pem } },
    };
  }
}

const largestBody = ({ settings }: Topology): number => settings.limits.headerBytes - 1024;
const allowsExternalNames = ({ settings }: Topology): boolean => settings.externalNames;

function clientCertificateOf(key: string) {
  return ({ parents }: Topology) => parents.get(key)?.clientCertificate;
}

/** A wanted protocol replaces the `appProtocol` of the Service's port, so the TLS that this asks for has to be stated. */
function spokenTo(
  { name }: ServiceRef,
  appProtocol: string,
  wanted: BackendFeatures,
): BackendFeatures | Fault {
  if (wanted.protocol !== 'http2') return wanted;
  if (WEB_SOCKETS.has(appProtocol))
    return new Fault(
      'UnsupportedProtocol',
      `Service ${name} has the appProtocol ${appProtocol}, which carries no gRPC`,
    );
  return ENCRYPTED.has(appProtocol) ? { tls: { sni: { from: 'host' } }, ...wanted } : wanted;
}

/** Resolves the Services that policies name, as for a route on this Gateway. */
export const servicesOn = perObject(
  (gateway: KubeObject): ServicesOf =>
    (policy, lookups) =>
    ({ namespace, name, port }, wanted) => {
      const references = new References(policy, gateway, lookups);
      return (
        references.backend({ group: '', kind: 'Service', namespace, name, port }, wanted) ??
        references.faults[0]!
      );
    },
);

export const isHttp = ({ kind }: KubeObject): boolean => kind === 'HTTPRoute' || kind === 'GRPCRoute';
