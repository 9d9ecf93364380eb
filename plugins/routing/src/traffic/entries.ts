import { crc32 } from 'node:zlib';
import { flatText, Input, lastResult, ListInput, NONE, type List } from '@haptic/collections';
import type { HostPolicies } from '../certificates/host-policies.ts';
import type { PreparedRoute } from '../match/prepared-route.ts';
import type { Table } from '../match/table.ts';
import { uniqueEntries, type MapEntry } from '../model/map-entry.ts';
import type { Target } from '../model/route.ts';
import { connectionEntry, labelsValue, trafficLabels } from './labels.ts';
import { millionths, type Records } from './records.ts';

/** Collects the entries of the maps for metrics and traces. */
export class TrafficEntries {
  readonly #tables = new ListInput<Table>();
  readonly #featured = new ListInput<PreparedRoute>();
  readonly #records = new Input<Records>();
  readonly #labels = this.#tables.when(() => this.#records.value.isOn).flatMap(labelEntries);
  readonly #shares = this.#featured
    .when(() => this.#records.value.traces)
    .flatMap(shareEntries)
    .unique(({ key }) => key);
  readonly #passthrough = lastResult(passthroughEntries);

  resolve(records: Records, tables: List<Table>, featured: readonly PreparedRoute[], policies: HostPolicies) {
    this.#records.set(records);
    this.#tables.set(tables);
    this.#featured.set(featured);
    return {
      routeLabels: this.#labels.snapshot(),
      passthroughLabels: this.#passthrough(policies),
      traceShares: this.#shares.toArray(),
    };
  }
}

/** The values that `txn.r` has after the choice of a target, each with its target and the target's index. */
function targetValues({ route, tagged, weights, features }: PreparedRoute) {
  const weighted = route.targets.filter(({ weight }) => weight > 0);
  const values = weights.length === 0 ? [tagged] : weights.slice(1).map(({ value }) => value);
  return values.map((value, at): { value: string; target: Target | undefined } => ({
    value,
    target: features?.isClosed ? undefined : weighted[at],
  }));
}

/**
 * The key is a checksum of the route's value, the table and the path. So a request keeps its labels while its route changes, and its
 * lookup is one for all kinds of routes.
 */
function labelEntries({ name, routes, lists }: Table): readonly MapEntry[] {
  const entries: MapEntry[] = [];
  for (const prepared of routes) {
    const { route, objects, value: plain, tagged } = prepared;
    const isRegex = route.path.kind === 'regex';
    const keyOf = (value: string): string =>
      flatText(crc32(value), ':', name, isRegex ? '/' : prepared.pathKey);
    for (const { value, target } of targetValues(prepared)) {
      const labels = trafficLabels(route, target);
      if (target?.to.kind === 'backend' && target.to.backend.features?.tcp !== undefined) {
        entries.push({
          key: `${route.listener.portKey}:`,
          value: labelsValue({ ...labels, path: '' }),
          objects,
        });
        continue;
      }
      const text = labelsValue(labels, target);
      // `paths.map` has the value without the route's id, and lists have the one with it.
      const isPlain = plain !== tagged && !isRegex && prepared.conditions === '';
      if (isPlain) entries.push({ key: keyOf(plain), value: text, objects });
      if (!isPlain || lists.length > 0) entries.push({ key: keyOf(value), value: text, objects });
    }
  }
  return uniqueEntries([entries]);
}

function shareEntries(prepared: PreparedRoute): readonly MapEntry[] {
  const { route, features, objects } = prepared;
  return targetValues(prepared).flatMap(({ value: key, target }) => {
    const percent = target && features?.compiled[route.targets.indexOf(target)]?.features.tracePercent;
    return percent === undefined ? NONE : Object.freeze({ key, value: millionths(percent), objects });
  });
}

function passthroughEntries(policies: HostPolicies): readonly MapEntry[] {
  const entries = [...policies].flatMap(([host, { passthrough: { backend } = {} }]) => {
    if (backend === undefined) return NONE;
    return connectionEntry(
      { place: 'tls', backend: backend.name, host, service: backend.ref.service },
      backend.objects[0]!,
    );
  });
  return uniqueEntries([entries]);
}
