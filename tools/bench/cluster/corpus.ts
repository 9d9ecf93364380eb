/** Annotations of a site, without their prefix, and the status with which HAProxy itself answers a request from loopback. */
interface Annotated {
  readonly annotations: Readonly<Record<string, string>>;
  readonly status?: number;
}

/** Frequent annotations. Most of them have a value that no other site has. */
const CORPUS: readonly ((site: number) => Annotated)[] = [
  (site) => ({ annotations: { 'max-body-size': `${1 + (site % 50)}m`, 'timeout-server': `${30 + site}s` } }),
  (site) => ({ annotations: { 'rewrite-path': `/v${site}` } }),
  (site) => ({ annotations: { 'allow-list': `10.${(site >> 8) & 255}.${site & 255}.0/24` }, status: 403 }),
  (site) => ({
    annotations: { 'deny-list': `10.0.${site & 255}.0/24`, 'request-headers': `X-Site: ${site}` },
  }),
  (site) => ({ annotations: { 'cors-origins': `https://app-${site}.test` } }),
  (site) => ({ annotations: { redirect: `https://new-${site}.test`, 'redirect-code': '301' }, status: 301 }),
  () => ({ annotations: { cookie: 'route' } }),
  () => ({ annotations: { balance: 'leastconn' } }),
];

export function annotatedSite(site: number): Annotated {
  const { annotations, ...rest } = CORPUS[site % CORPUS.length]!(site);
  const prefixed = Object.entries(annotations).map(
    ([name, value]) => [`haproxy-haptic.org/${name}`, value] as const,
  );
  return { ...rest, annotations: Object.fromEntries(prefixed) };
}
