import type { Service } from '../model/kube-objects.ts';
import type { ServicePort } from '../model/service-port.ts';

const HTTP2 = ['proto', 'h2'];
const TLS = ['ssl', 'verify', 'none', 'sni', 'req.hdr(host),host_only'];

/** Server keywords by `appProtocol`. Other protocols need none: HAProxy speaks HTTP/1.1 and WebSocket to every server. */
const keywordsOf: Readonly<Record<string, readonly string[]>> = {
  'kubernetes.io/h2c': HTTP2,
  h2c: HTTP2,
  grpc: HTTP2,
  'kubernetes.io/wss': TLS,
  wss: TLS,
  https: TLS,
  grpcs: [...TLS, 'alpn', 'h2'],
};

/** Whether the requests of a client go to the same server. */
export function isSticky({ spec }: Service): boolean {
  return spec.sessionAffinity === 'ClientIP';
}

/** The `server` options that follow from a Service's `appProtocol` and session affinity. */
export function trafficKeywords(service: Service, { appProtocol }: ServicePort): readonly string[] {
  const protocol = (appProtocol ?? '').toLowerCase();
  const keywords = Object.hasOwn(keywordsOf, protocol) ? keywordsOf[protocol]! : [];
  // Hash servers by address, so that all HAProxy pods choose the same one for a client.
  return isSticky(service) ? [...keywords, 'hash-key', 'addr-port'] : keywords;
}
