import type { JsonObject, KubeObject } from '@haptic/core/contract';
import type { AnnotationTables } from '@haptic/ingress';
import type { Candidate } from '../candidates.ts';
import { bytesOf } from '../equal-values.ts';
import { nested, textsAt } from '../fields.ts';
import type { Inventory } from '../inventory.ts';
import type { Named, Report } from '../report.ts';
import { chartValue, combined, setting, unsupported, weakened, type Entry } from './carried.ts';
import { gatewayServiceEntries, serviceEntries, servicesOf, workloadEntries } from './exposure.ts';
import { claim, findNamed, installationName, namespaceOf, type Installation } from './installation.ts';
import { flag } from './flags.ts';
import { haproxyDefaults, haproxyKey } from './haproxy-keys.ts';
import { nginxDefaults, nginxKey } from './nginx/keys.ts';
import { offByDefault } from './nginx/limits-of-tenants.ts';
import { mapEntries } from './nginx/snippets.ts';
import { OldSettings } from './old-settings.ts';
import { portService } from './ports.ts';

/** One object of the old installation, and what becomes of its parts. */
export interface Part extends Named {
  readonly kind: string;
  readonly controller: string;
  readonly entries: readonly Entry[];
}

export interface CarriedInstallation {
  readonly old: OldSettings;
  /** The settings for what the controller does without being told. */
  readonly defaults: JsonObject;
  readonly parts: readonly Part[];
  /** What was not found. */
  readonly notes: readonly string[];
}

/** The default of `settings.limits.headerBytes`, and the most that a migration writes: each request may take twice as much memory. */
const HEADER_BYTES = { usual: 33 * 1024, most: 128 * 1024 };

/** Translates an installation. Its Ingresses decide on the settings that HAPTIC has only once. */
export function carryInstallation(
  installation: Installation,
  ingresses: readonly Candidate[],
  tables: AnnotationTables,
  inventory: Inventory,
  to: Report['to'],
): CarriedInstallation {
  const { controller, configMap, workload, flags } = installation;
  const old = new OldSettings(installation, tables, inventory);
  const isNginx = controller === 'ingress-nginx';
  const part = (object: KubeObject | undefined, entries: readonly Entry[]): Part[] => {
    const { namespace = '', name = '' } = object?.metadata ?? {};
    return object ? [{ kind: object.kind, namespace, name, controller, entries }] : [];
  };
  const services = servicesOf(old);
  const ports = ['tcp', 'udp'].flatMap((protocol) => {
    const object = findNamed(inventory, 'ConfigMap', old.flag(`${protocol}-services-configmap`));
    const entries = Object.entries(textsAt(object, 'data'));
    return part(
      object,
      entries.map(([name, value]) => ({
        name,
        value,
        ...portService(protocol, name, value.trim(), old, services),
      })),
    );
  });
  const keys = [...old.keys].map(([name, value]) => ({
    name,
    value,
    ...(isNginx ? nginxKey : haproxyKey)(name, value, old),
  }));
  const ofFlags = [...flags].map(([name, value]) => ({
    name: `--${name}`,
    value,
    ...flag(name, value, old),
  }));
  const general = [
    ...missingEntries(old, services),
    ...classEntries(old, ingresses),
    ...(isNginx
      ? [...headerEntries(old, ingresses), ...offByDefault(old, ingresses), ...mapEntries(old, ingresses)]
      : []),
  ];
  const parts = [
    ...part(configMap, keys),
    ...ports,
    ...part(workload, [...ofFlags, ...workloadEntries(old)]),
    ...services.flatMap((service, position) =>
      part(
        service,
        to === 'gateway' && position === 0
          ? gatewayServiceEntries(service)
          : serviceEntries(service, position),
      ),
    ),
    ...(general.length > 0
      ? [
          {
            kind: 'Controller',
            namespace: namespaceOf(installation),
            name: controller,
            controller,
            entries: general,
          },
        ]
      : []),
  ];
  const lacks = (what: string, why: string): string => `The ${what} of ${controller} was not found. ${why}.`;
  const notes = [
    !configMap &&
      lacks(
        'ConfigMap',
        'It may restrict access to all Ingresses; name it with --controller-config, or its Helm values with --controller-values',
      ),
    !workload && lacks('Deployment', 'Its flags may name a default certificate and a default backend'),
    services.length === 0 && lacks('Service', 'It may keep the address private or admit only some networks'),
  ].filter((note) => note !== false);
  return { old, defaults: isNginx ? nginxDefaults(old) : haproxyDefaults(controller), parts, notes };
}

/** The sum of one field of all entries. */
export function sumOf(parts: readonly Part[], field: 'settings' | 'values' | 'takeover'): JsonObject {
  return combined(parts.flatMap(({ entries }) => entries.map((entry) => entry[field])));
}

/** The settings of all entries. */
export function settingsOf(parts: readonly Part[]): JsonObject {
  const rules = parts.flatMap(({ entries }) => entries.flatMap(({ impliedRules }) => impliedRules || []));
  const implied = nested('annotations.dialects.ingress-nginx.implies.rules', rules.join('\n'));
  return combined([sumOf(parts, 'settings'), rules.length > 0 ? implied : {}]);
}

/** Objects that must exist and were not read. Folders without any object of the controller only get notes. */
function missingEntries(old: OldSettings, services: readonly KubeObject[]): Entry[] {
  const { installation, inventory } = old;
  const entries: Entry[] = [];
  if (inventory.isCluster && !installation.workload && !installation.configMap) {
    const message =
      'it was not found, and may restrict access to all Ingresses; name it with --controller-config';
    entries.push({ name: 'ConfigMap', value: '', kind: 'missing', message });
  }
  if (installation.workload && services.length === 0) {
    const difference = 'no Service of the old controller was found, so HAPTIC gets no public address either';
    entries.push({ name: 'Service', value: '', ...chartValue('service.type', 'ClusterIP', difference) });
  }
  return entries;
}

function classEntries({ installation, inventory }: OldSettings, ingresses: readonly Candidate[]): Entry[] {
  const classes = [...new Set(ingresses.map(({ className }) => className))].filter(Boolean).toSorted();
  const entry = { name: 'classes', value: classes.join(', ') };
  if (classes.every((name) => claim(installation, name, inventory) > 0)) return [];
  if (classes.length > 1) {
    const message =
      'HAPTIC serves these classes on one address. If one is internal, move each to a release of its own with --class';
    return [{ ...entry, ...(installation.workload ? weakened : unsupported)(message) }];
  }
  if (!installation.workload || installation.controller !== 'ingress-nginx') return [];
  const message = `${installationName(installation)} gives the settings, but does not serve this class; name the right installation with --controller-values`;
  return [{ ...entry, ...unsupported(message) }];
}

/** nginx has buffers for each route, HAProxy one size for all. */
function headerEntries(old: OldSettings, ingresses: readonly Candidate[]): Entry[] {
  const written = [
    ...old.keys,
    ...ingresses.flatMap(({ object }) => Object.entries(object.metadata.annotations ?? {})),
  ].map(([name, value]) => `${name} ${value}`);
  const sizes = written
    .join('\n')
    .matchAll(
      /(?:proxy.buffer.size|client.header.buffer.size|http2.max.(?:field|header).size|large.client.header.buffers +(\d+)) +(\d+[km]?)\b/gi,
    )
    .map(([, count = 1, size = '']) => Number(count) * bytesOf(size));
  const wanted = sizes.reduce((a, b) => Math.max(a, b), Number(old.text('grpc-buffer-size-kb')) * 1024 || 0);
  if (wanted <= HEADER_BYTES.usual) return [];
  const size = `${Math.ceil(Math.min(wanted, HEADER_BYTES.most) / 1024)}k`;
  const difference =
    wanted > HEADER_BYTES.most
      ? `it stops at ${size}, because it holds for every request of every route`
      : undefined;
  return [
    {
      name: 'largest buffer for headers',
      value: `${Math.ceil(wanted / 1024)}k`,
      ...setting('limits.headerBytes', size, difference),
    },
  ];
}
