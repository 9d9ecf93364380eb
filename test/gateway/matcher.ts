/** A matcher written from the text of Gateway API. It shares no code with HAPTIC, and decides each request from scratch. */

export interface World {
  /** All Gateways are in the namespace `a`, and have one port. An empty host is none. */
  readonly gateways: readonly (readonly {
    readonly host: string;
    readonly from: 'Same' | 'All' | 'Selector';
  }[])[];
  /** The oldest first. */
  readonly routes: readonly {
    readonly namespace: string;
    readonly parents: readonly { readonly gateway: number; readonly listener: number | null }[];
    readonly hosts: readonly string[];
    readonly rules: readonly Rule[];
  }[];
  readonly grants: readonly {
    readonly namespace: string;
    readonly from: string;
    readonly kind: string;
    readonly service: string | null;
  }[];
}

export interface Rule {
  readonly path: string;
  readonly exact: boolean;
  readonly post: boolean;
  readonly header: boolean;
  readonly query: boolean;
  readonly namespace: string;
  readonly service: string;
}

export interface Request extends Pick<Rule, 'path' | 'post' | 'header' | 'query'> {
  readonly gateway: number;
  readonly host: string;
}

/** How specific the pattern is; negative if it does not match. */
function hostRank(pattern: string, host: string): number {
  if (pattern === host) return 1000;
  return pattern === '' || (pattern.startsWith('*') && host.endsWith(pattern.slice(1))) ? pattern.length : -1;
}

function matches(rule: Rule, request: Request): boolean {
  const isBelow = rule.path === '/' || request.path.startsWith(`${rule.path}/`);
  if (request.path !== rule.path && (rule.exact || !isBelow)) return false;
  return (['post', 'header', 'query'] as const).every((part) => !rule[part] || request[part]);
}

/** The backend that answers, or the status. */
export function expected({ gateways, routes, grants }: World, request: Request): string {
  const listeners = gateways[request.gateway]!;
  const ranks = listeners.map(({ host }) => hostRank(host, request.host));
  if (Math.max(...ranks) < 0) return '404';
  const chosen = ranks.indexOf(Math.max(...ranks));
  const allowed = { Same: ['a'], Selector: ['b'], All: ['a', 'b'] }[listeners[chosen]!.from];
  const candidates = routes.flatMap(({ namespace, parents, hosts, rules }) => {
    const isAttached = parents.some(
      ({ gateway, listener }) => gateway === request.gateway && (listener ?? chosen) === chosen,
    );
    const rank = hosts.length === 0 ? 0 : Math.max(...hosts.map((host) => hostRank(host, request.host)));
    if (!isAttached || !allowed.includes(namespace) || rank < 0) return [];
    return rules
      .filter((rule) => matches(rule, request))
      .map((rule) => {
        const order = [rank, rule.exact, rule.path.length, rule.post, rule.header, rule.query];
        return {
          home: namespace,
          rule,
          score: order.reduce<number>((sum, part) => sum * 10 + Number(part), 0),
        };
      });
  });
  const [best] = candidates.toSorted((a, b) => b.score - a.score);
  if (best === undefined) return '404';
  const { namespace, service } = best.rule;
  const isGranted = grants.some(
    (grant) =>
      grant.namespace === namespace &&
      grant.from === best.home &&
      grant.kind === 'HTTPRoute' &&
      (grant.service ?? service) === service,
  );
  return service !== 'gone' && (namespace === best.home || isGranted) ? `${namespace}_${service}_80` : '500';
}
