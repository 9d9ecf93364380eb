import type { Endpoint, EndpointSlice } from '../model/kube-objects.ts';

/** Limits the zones of a Service: each needs its own backend, and tenants can write arbitrary EndpointSlices. */
const MOST_ZONES = 16;
const labelValue = /^[A-Za-z0-9][\w.-]{0,62}$/;

/**
 * For each zone that topology hints name, the slices with the endpoints for this zone. As in kube-proxy, hints count only if all
 * ready endpoints have one.
 */
export function slicesByZone(
  slices: readonly EndpointSlice[],
): ReadonlyMap<string, readonly EndpointSlice[]> {
  const ready = slices
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions.ready !== false);
  const hints = ready.map(zonesOf);
  const zones = [...new Set(hints.flat())].toSorted();
  if (zones.length > MOST_ZONES || hints.some(({ length }) => length === 0)) return new Map();
  return new Map(zones.map((zone) => [zone, slices.map((slice) => forZone(slice, zone))]));
}

function forZone(slice: EndpointSlice, zone: string): EndpointSlice {
  return { ...slice, endpoints: slice.endpoints?.filter((endpoint) => zonesOf(endpoint).includes(zone)) };
}

/** Kubernetes removes the hint of a terminating endpoint, which must stay in the backend of its zone while it drains. */
function zonesOf({ hints, zone, conditions }: Endpoint): readonly string[] {
  const own = conditions.ready === false && zone ? [zone] : [];
  return (hints?.forZones?.map(({ name }) => name) ?? own).filter((name) => labelValue.test(name));
}
