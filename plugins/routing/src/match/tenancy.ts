import { z } from 'zod';
import { sectionKey } from './listeners.ts';
import { compareAge } from './precedence.ts';
import type { PreparedRoute } from './prepared-route.ts';
import { describeRoute, type Shadowed } from './shadow.ts';
import type { Table } from './table.ts';

export const tenancySchema = z
  .strictObject({
    hosts: z
      .enum(['shared', 'strict'])
      .default('shared')
      .describe(
        '`shared`: every namespace may add paths to a host. `strict`: the namespace of the oldest rule owns the host.',
      ),
  })
  .prefault({})
  .describe('What namespaces may do to one another.');
export type Tenancy = z.output<typeof tenancySchema>;

/**
 * The routes of a host that tenancy allows: with `strict`, those of the namespace with the oldest route. Rules without a host are not
 * restricted, nor are routes on a Gateway's own ports, since the Gateway decides which routes may attach.
 */
export function ownedRoutes(
  routes: readonly PreparedRoute[],
  tenancy: Tenancy['hosts'],
): { readonly routes: readonly PreparedRoute[]; readonly shadowed: readonly Shadowed[] } {
  const contested = routes.filter(isOwned);
  const [oldest] = contested.toSorted(compareAge);
  if (tenancy === 'shared' || oldest === undefined) return { routes, shadowed: [] };
  const isForeign = (candidate: PreparedRoute): boolean =>
    isOwned(candidate) && namespaceOf(candidate) !== namespaceOf(oldest);
  return {
    routes: routes.filter((candidate) => !isForeign(candidate)),
    shadowed: contested.filter(isForeign).map((foreign) => hostOwned(foreign, oldest)),
  };
}

function isOwned({ route }: PreparedRoute): boolean {
  return route.host.kind !== 'any' && route.listener.fallThrough === 'namespace';
}

function hostOwned({ route }: PreparedRoute, owner: PreparedRoute): Shadowed {
  const rule = describeRoute(route);
  const message = `${rule} gets no traffic: the host belongs to namespace ${namespaceOf(owner)}, which had it first`;
  return { origin: route.origin, reason: 'HostOwned', message, by: owner.route.origin };
}

/**
 * The routes of a wildcard host that may serve unmatched requests of a more specific host, whose own routes come from `namespaces`. If
 * some are left out, `name` is a new table name for the subset.
 * @param namespaces Undefined if the host has no routes.
 * @param section The key of the section that has the host. Routes of other sections are left out.
 */
export function visibleRoutes(
  table: Table,
  namespaces: ReadonlySet<string> | undefined,
  section?: string,
): { readonly name: string; readonly routes: readonly PreparedRoute[] } {
  const inSection =
    section === undefined
      ? table.routes
      : table.routes.filter(({ route }) => (sectionKey(route.listener) ?? section) === section);
  const routes = inSection.filter(
    (candidate) =>
      namespaces === undefined ||
      (candidate.route.ownHostOnly !== true &&
        (candidate.route.listener.fallThrough === 'listener' || namespaces.has(namespaceOf(candidate)))),
  );
  if (routes.length === table.routes.length) return { name: table.name, routes };
  const seen = namespaces
    ? table.namespaces.filter((namespace) => namespaces.has(namespace)).toSorted()
    : ['*'];
  // All routes of a table that have a section have the same one, and no namespace has the name "-".
  const marks = inSection.length < table.routes.length ? ['-', ...seen] : seen;
  return { name: `${table.name}+${marks.join('+')}`, routes };
}

function namespaceOf({ route }: PreparedRoute): string {
  return route.origin.object.namespace;
}
