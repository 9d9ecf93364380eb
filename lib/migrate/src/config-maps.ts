import { mergeJson, Refused, type JsonObject, type KubeObject } from '@haptic/core/contract';
import type { AnnotationTables } from '@haptic/ingress';
import { CHART_NAMES, NAME_LABEL, type Inventory } from './inventory.ts';
import { judged, verdictOf, type Item, type ObjectReport } from './report.ts';

interface Carried extends Pick<Item, 'kind' | 'message'> {
  readonly settings?: JsonObject;
}

const UNNEEDED =
  /^(allow-snippet-annotations|annotations-risk-level|strict-validate-path-type|server-tokens|(max-)?worker-.*|.*-hash-(max|bucket)-size|nbthread|cpu-map)$/;

/** ConfigMap keys that are not translated automatically, each with advice for the operator. */
const BY_HAND: readonly (readonly [RegExp, string])[] = [
  [/forwarded|real-ip/, 'the networks of your proxies in settings.trustedProxies'],
  [/proxy-protocol/, 'the networks of your load balancer in the value service.proxyProtocol'],
  [/^ssl-|ocsp/, 'settings.ssl'],
  [/log/, 'settings.accessLog'],
  [/timeout|^keep-alive/, 'settings.timeouts'],
  [/header-buffer|^http2-max/, 'settings.limits.headerBytes'],
  [/gzip|brotli/, 'haproxy-haptic.org/compress in settings.annotations.defaults'],
  [/^block-|-headers$/, 'haproxy-haptic.org/rules in settings.annotations.defaults'],
  [/^\d+$/, 'a TCPRoute or UDPRoute'],
];

/**
 * Translates the ConfigMaps of the ingress controllers being replaced into HAPTIC settings, with a report for each ConfigMap.
 * Reads the ConfigMap `named` if given, else finds them by their Helm charts' name label.
 * @throws Refused if `named` is unreadable or given for several controllers, or if a controller is installed in several namespaces
 */
export async function readConfigMaps(
  inventory: Inventory,
  tables: AnnotationTables,
  controllers: readonly string[],
  named: string | undefined,
): Promise<{ readonly reports: readonly ObjectReport[]; readonly settings: JsonObject }> {
  const found =
    named === undefined ? inventory.list('ConfigMap') : [await findNamed(inventory, named, controllers)];
  const reports: ObjectReport[] = [];
  let settings: JsonObject = {};
  for (const {
    metadata: { namespace = '', name, labels },
    data,
  } of found) {
    const controller = named === undefined ? CHART_NAMES.get(labels?.[NAME_LABEL]) : controllers[0];
    if (controller === undefined || !controllers.includes(controller)) continue;
    if (reports.some((other) => other.controller === controller && other.namespace !== namespace))
      throw new Refused(
        `${controller} is installed several times; choose one with --class and --controller-config`,
      );
    if (controller === 'ingress-nginx' && !/-(tcp|udp|headers)$/.test(name))
      settings = mergeJson(settings, { ssl: { hsts: hstsOf(data ?? {}) } });
    const items = Object.entries(data ?? {}).map(([key, written]): Item => {
      const value = String(written);
      const { settings: more = {}, kind, message } = carry(key, value, controller, tables);
      settings = mergeJson(settings, more);
      // Hide the values of ConfigMap keys that hold passwords or private keys.
      const shown = /key$|^stats-auth$|^authorization$/i.test(key) ? '(hidden)' : value;
      return {
        name: key,
        value: shown,
        feature: key,
        kind,
        message,
        verdict: verdictOf({ kind, closes: false }),
        spelling: {},
      };
    });
    reports.push({ namespace, name, controller, ...judged(items) });
  }
  return { reports, settings };
}

async function findNamed(
  inventory: Inventory,
  named: string,
  controllers: readonly string[],
): Promise<KubeObject> {
  if (controllers.length > 1)
    throw new Refused('--controller-config needs the Ingresses of one controller; choose them with --class');
  const [namespace = '', name] = named.split('/');
  const found = name && (await inventory.settle(() => inventory.find('ConfigMap', namespace, name)));
  if (found) return found;
  throw new Refused(`--controller-config: cannot read the ConfigMap "${named}"; expected namespace/name`);
}

/** The Strict-Transport-Security header for a ConfigMap of ingress-nginx, which sends it by default. */
function hstsOf(data: object): string {
  const keys = new Map(Object.entries(data).map(([key, value]) => [key, String(value)]));
  const isOn = (key: string, fallback: string): boolean => /^(1|t|true)$/i.test(keys.get(key) ?? fallback);
  const parts = [
    `max-age=${keys.get('hsts-max-age') ?? 31_536_000}`,
    isOn('hsts-include-subdomains', 'true') && 'includeSubDomains',
    isOn('hsts-preload', 'false') && 'preload',
  ];
  return isOn('hsts', 'true') ? parts.filter(Boolean).join('; ') : '';
}

/** Translates one ConfigMap key. Most keys become the default of the annotation with the same name. */
function carry(key: string, value: string, controller: string, tables: AnnotationTables): Carried {
  const prefix = tables.dialects.find(({ name }) => name === controller)!.prefixes[0]!;
  // Snippets cannot become defaults: an Ingress's snippet would replace the default instead of adding to it.
  const row = key.endsWith('-snippet')
    ? undefined
    : tables.find(prefix + key.replace(/^global-auth-/, 'auth-'));
  const { unneeded, unsupported, differs } = row?.content ?? {};
  if (unneeded !== undefined || UNNEEDED.test(key))
    return { kind: 'unneeded', message: unneeded ?? 'it concerns that controller itself' };
  if (row === undefined && key.startsWith('hsts'))
    return { kind: 'exact', message: 'becomes settings.ssl.hsts in the values' };
  if (row === undefined) {
    const need =
      BY_HAND.find(([keys]) => keys.test(key))?.[1] ?? 'a setting or a template snippet, if it still matters';
    return { kind: 'unsupported', message: `needs ${need}` };
  }
  try {
    if (value !== '') row.parse(value.trim());
  } catch (error) {
    return { kind: 'invalid', message: (error as Error).message };
  }
  const settings = { annotations: { defaults: { [row.name]: value.trim() } } };
  if (unsupported !== undefined && value !== 'false')
    return { kind: 'unsupported', message: unsupported, settings };
  return {
    kind: differs === undefined ? 'exact' : 'differs',
    message: differs ?? 'becomes a default in the values',
    settings,
  };
}
