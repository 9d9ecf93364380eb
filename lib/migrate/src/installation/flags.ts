import { became, chartValue, differs, invalid, lost, setting, unneeded, type Carried } from './carried.ts';
import { defaultBackendOf } from './nginx-keys.ts';
import { isTrue, table, type OldSettings } from './old-settings.ts';

const OFF = unneeded('it is switched off');

/** The flags that change what clients see. The three controllers share the first ones. */
const FLAGS = table({
  'default-ssl-certificate': (value) =>
    /^[a-z\d-]+\/[a-z\d.-]+$/.test(value)
      ? setting('ssl.defaultCertificate', value)
      : invalid('namespace/name'),
  'default-backend-service': (_, old) => {
    const to = defaultBackendOf(old);
    if (to === undefined) return invalid('namespace/name');
    const difference = to.service.endsWith('-defaultbackend')
      ? 'this Service belongs to the old release, so install it anew before you remove that'
      : undefined;
    return setting('defaultBackend', `${to.namespace}/${to.service}:${to.port}`, difference);
  },
  'watch-namespace namespace-whitelist': (value) =>
    value === '' ? OFF : chartValue('watchNamespaces', value.split(',')),
  'watch-namespace-selector': (value) => (value === '' ? OFF : chartValue('watchNamespaceSelector', value)),
  'namespace-blacklist': lost('name the other namespaces in watchNamespaces or watchNamespaceSelector'),
  'annotations-prefix': (value, { installation: { controller }, tables }) => {
    const { prefixes } = tables.dialects.find(({ name }) => name === controller)!;
    const own = value.split(',').map((prefix) => `${prefix}/`);
    const difference = own.includes(prefixes[0]!) ? undefined : `HAPTIC also reads ${prefixes[0]}`;
    return setting(
      `annotations.dialects.${controller}.prefixes`,
      [...new Set([...prefixes, ...own])],
      difference,
    );
  },
  'disable-svc-external-name': (value) => (isTrue(value) ? setting('externalNames', false) : OFF),
  'enable-topology-aware-routing': (value) => (isTrue(value) ? setting('topologyHints', true) : OFF),
  'enable-ssl-passthrough': (value) => setting('ssl.passthrough', isTrue(value)),
  'disable-catch-all': (value) =>
    isTrue(value)
      ? lost('HAPTIC serves rules without a host; refuse them with a validator of your own')
      : OFF,
  'enable-ssl-chain-completion': (value) =>
    isTrue(value)
      ? differs('HAProxy sends the certificates of the Secret, so it needs the intermediate ones')
      : OFF,
  'enable-metrics': (value, old) => {
    if (!isTrue(value)) return OFF;
    const nginxClass = old.flag('controller-class');
    return {
      ...became(
        'settings.traffic.nginxMetrics',
        "the series of nginx's processes and of admission are missing",
      ),
      settings: { traffic: { nginxMetrics: true, ...(nginxClass && { nginxClass }) } },
    };
  },
  'publish-status-address': differs("Ingresses get the address of HAPTIC's Service"),
  [`configmap tcp-services-configmap udp-services-configmap ingress-class ingress.class controller-class watch-ingress-without-class
    ingress-class-by-name`]: { kind: 'exact', message: 'it tells which objects are read' },
});

export function flag(name: string, value: string, old: OldSettings): Carried {
  const translate = FLAGS.get(name);
  if (translate !== undefined) return translate(value, old, name);
  // The table has all flags of ingress-nginx that matter, but not all of the others.
  return old.installation.controller === 'ingress-nginx' ||
    /port$|log|publish|election|healthz|prometheus/.test(name)
    ? unneeded('it concerns that controller itself')
    : differs('it is not translated');
}
