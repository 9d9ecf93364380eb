import { Refused, type JsonObject, type KubeObject } from '@haptic/core/contract';
import { listAt, objectAt, textAt, textOf, textsAt } from '../fields.ts';
import type { Inventory } from '../inventory.ts';
import { nameOf } from '../report.ts';
import { findNamed, namespaceOf, type Installation } from './installation.ts';
import { NGINX_KEYS } from './nginx/keys.ts';
import { CHART_NAMES, controllerIn, NAME_LABEL } from './recognise.ts';

/** Finds the installations by their workloads, and those without one by their ConfigMaps. */
export function installationsIn(inventory: Inventory): Installation[] {
  const running = [...inventory.list('Deployment'), ...inventory.list('DaemonSet')].flatMap((workload) => {
    const found = controllerIn(workload);
    if (found === undefined) return [];
    const flags = flagsOf(found.container, workload.metadata.namespace ?? '');
    return {
      ...found,
      workload,
      flags,
      configMap: findNamed(inventory, 'ConfigMap', flags.get('configmap')),
    };
  });
  const others = inventory.list('ConfigMap').flatMap((configMap) => {
    const controller = ownerOf(configMap);
    const isKnown = running.some((one) => one.controller === controller && one.flags.has('configmap'));
    return controller === undefined || isKnown
      ? []
      : { controller, configMap, flags: siblings(configMap, inventory) };
  });
  // A workload without the flag, such as an excerpt, takes the ConfigMap beside it.
  const beside = (one: Installation): Installation | undefined =>
    others.find((other) => other.controller === one.controller && namespaceOf(other) === namespaceOf(one));
  const joined = running.map((one) => ({ ...one, configMap: one.configMap ?? beside(one)?.configMap }));
  return [...joined, ...others.filter(({ configMap }) => !joined.some((one) => one.configMap === configMap))];
}

/** The installation with the ConfigMap `namespace/name`. @throws Refused */
export function namedInstallation(
  all: readonly Installation[],
  controller: string,
  reference: string,
  inventory: Inventory,
): Installation {
  const configMap = findNamed(inventory, 'ConfigMap', reference);
  if (configMap === undefined)
    throw new Refused(
      `--controller-config: cannot read the ConfigMap "${reference}"; expected namespace/name`,
    );
  const lacking = all.filter((one) => one.configMap === undefined);
  return (
    all.find((one) => one.configMap === configMap) ?? {
      ...(lacking.length === 1 ? lacking[0]! : { controller, flags: siblings(configMap, inventory) }),
      configMap,
    }
  );
}

function flagsOf(container: JsonObject, namespace: string): Map<string, string> {
  const environment = new Map(
    listAt(container, 'env').map((one) => [
      textAt(one, 'name'),
      textAt(one, 'valueFrom.fieldRef.fieldPath') === 'metadata.namespace' ? namespace : textAt(one, 'value'),
    ]),
  ).set('POD_NAMESPACE', namespace);
  const words = [...listAt(container, 'command'), ...listAt(container, 'args')].map((word) =>
    textOf(word).replaceAll(/\$\((\w+)\)/g, (all, name: string) => environment.get(name) || all),
  );
  const flags = new Map<string, string>();
  for (const [index, word] of words.entries()) {
    const [, name, value] = /^--?([\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
    const next = words[index + 1];
    if (name) flags.set(name, value ?? (next === undefined || next.startsWith('-') ? 'true' : next));
  }
  return flags;
}

const holdsPorts = (keys: readonly string[]): boolean =>
  keys.length > 0 && keys.every((key) => /^\d+$/.test(key));

/** The controller whose settings a ConfigMap holds: by the label of its chart, or by its keys. */
export function ownerOf(configMap: KubeObject): string | undefined {
  const { name, labels } = configMap.metadata;
  const keys = Object.keys(objectAt(configMap, 'data'));
  if (holdsPorts(keys) || /(?:^|-)(?:tcp|udp|headers|leader)(?:-services|-nginx)?$/.test(name))
    return undefined;
  const real = keys.filter((key) => NGINX_KEYS.has(key)).length;
  const labelled = CHART_NAMES.get(labels?.[NAME_LABEL]);
  if (labelled === 'ingress-nginx' && keys.length > 0 && keys.every((key) => /[.A-Z]|^\d+$/.test(key)))
    return undefined;
  if (labelled !== undefined) return labelled;
  if (/haproxy/.test(name)) return undefined;
  return (real > 0 && /nginx/.test(name)) || (real >= 2 && 2 * real > keys.length)
    ? 'ingress-nginx'
    : undefined;
}

/** The flags that would name the ConfigMaps with ports beside this one. */
function siblings({ metadata: { namespace } }: KubeObject, inventory: Inventory): Map<string, string> {
  const flags = new Map<string, string>();
  for (const other of inventory.list('ConfigMap')) {
    const protocol = /(?:^|-)(tcp|udp)(?:-services)?$/.exec(other.metadata.name)?.[1];
    if (protocol && other.metadata.namespace === namespace && holdsPorts(Object.keys(textsAt(other, 'data'))))
      flags.set(`${protocol}-services-configmap`, nameOf(other.metadata));
  }
  return flags;
}
