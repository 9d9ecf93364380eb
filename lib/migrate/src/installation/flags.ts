import {
  became,
  chartValue,
  differs,
  invalid,
  lost,
  setting,
  together,
  unneeded,
  weakened,
  type Carried,
} from './carried.ts';
import { findNamed } from './installation.ts';
import { defaultBackendOf } from './nginx/error-pages.ts';
import { OFF } from './nginx/forms.ts';
import { NO_PASSTHROUGH } from './nginx/limits-of-tenants.ts';
import { isTrue, table, type OldSettings } from './old-settings.ts';

const READS: Carried = { kind: 'exact', message: 'it tells which objects are read' };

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
    const carried = setting(`annotations.dialects.${controller}.prefixes`, [
      ...new Set([...prefixes, ...own]),
    ]);
    // The first prefix has to stay, because the declarations have it.
    const unread = prefixes.filter((prefix) => !own.includes(prefix));
    return unread.length === 0 ? carried : together([carried, setting('annotations.ignored', unread)]);
  },
  'disable-svc-external-name': (value) => (isTrue(value) ? setting('externalNames', false) : OFF),
  'enable-topology-aware-routing': (value) => (isTrue(value) ? setting('topologyHints', true) : OFF),
  'enable-ssl-passthrough': (value) => (isTrue(value) ? setting('ssl.passthrough', true) : NO_PASSTHROUGH),
  'disable-catch-all': (value) =>
    isTrue(value)
      ? weakened('HAPTIC serves Ingresses with spec.defaultBackend; refuse them with a validator of your own')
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
  'configmap tcp-services-configmap udp-services-configmap': (value, { installation, inventory }, name) => {
    const isMain = name === 'configmap';
    if (isMain ? installation.configMap : findNamed(inventory, 'ConfigMap', value)) return READS;
    if (value === '' || (!isMain && inventory.isComplete)) return unneeded('there is no such ConfigMap');
    const loss = isMain
      ? 'may restrict access to all Ingresses; name it with --controller-config'
      : 'may have ports';
    return { kind: 'missing', message: `there is no such ConfigMap among the objects read. It ${loss}` };
  },
  'ingress-class ingress.class controller-class watch-ingress-without-class ingress-class-by-name': READS,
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
