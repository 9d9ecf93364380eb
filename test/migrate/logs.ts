import { ingress, type IngressOptions } from '../support/objects.ts';
import { NGINX } from './plan.ts';

const site = (name: string, own: Record<string, string>, options: IngressOptions) =>
  ingress(name, {
    namespace: 'shop',
    annotations: Object.fromEntries(Object.entries(own).map(([key, value]) => [NGINX + key, value])),
    spec: { ingressClassName: 'nginx' },
    ...options,
  });

export const sites = [
  site(
    'shop',
    { 'configuration-snippet': 'if ($uri ~ /\\.git) { return 403; } rewrite ^/old/(.*) /$1 permanent;' },
    { service: 'web' },
  ),
  site(
    'admin',
    { 'whitelist-source-range': '10.0.0.0/8' },
    { host: 'shop.test', paths: { '/admin': 'admin' } },
  ),
  site(
    'api',
    { 'rewrite-target': '/$2' },
    { paths: { '/api(/|$)(.*)': 'api' }, pathType: 'ImplementationSpecific' },
  ),
];

/** A line in the default format of ingress-nginx. */
export function line(
  target: string,
  status: number,
  service: string,
  { forwarded = true, client = '10.0.0.1' } = {},
): string {
  const upstream = forwarded ? `10.1.0.1:8080, 10.1.0.2:8080 0, 5 0.001, 0.002 502, ${status}` : '- - - -';
  return `${client} - - [26/Dec/2026:10:00:00 +0000] "GET ${target} HTTP/2.0" ${status} 5 "-" "SECRET/1.0 (a b)" 80 0.003 [shop-${service}-80] [] ${upstream} 0af7651916cd43dd`;
}
