import type { KubeObject } from '@haptic/core/contract';
import type { Spelling } from '@haptic/ingress';
import type { BackendRef } from '@haptic/routing';
import { remark, type Item, type Named } from '../report.ts';

export const GROUP = 'gateway.networking.k8s.io';

export function gatewayObject(kind: string, { namespace, name }: Named, spec: object): KubeObject {
  return { apiVersion: `${GROUP}/v1`, kind, metadata: { name, namespace }, spec };
}

/** Splits a list, because Gateway API limits the length of most lists. */
export function chunks<T>(all: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(all.length / size) }, (_, index) =>
    all.slice(index * size, (index + 1) * size),
  );
}

/** Collects the Gateway API objects and the remarks of the report for one Ingress. */
export class Draft {
  readonly ingress: Named;
  readonly objects: KubeObject[] = [];
  readonly items: Item[] = [];

  constructor(ingress: Named) {
    this.ingress = ingress;
  }

  /** Lets objects of a kind in the Ingress's namespace use a Service of another one. */
  grant(
    { apiVersion, kind }: { readonly apiVersion: string; readonly kind: string },
    { namespace, service }: BackendRef,
  ): void {
    const home = this.ingress.namespace;
    if (namespace === home) return;
    const from = [{ group: apiVersion.split('/')[0], kind, namespace: home }];
    const name = `${service}-for-${home}-${kind.toLowerCase()}`;
    this.objects.push(
      gatewayObject(
        'ReferenceGrant',
        { namespace, name },
        { from, to: [{ group: '', kind: 'Service', name: service }] },
      ),
    );
  }

  differs(feature: string, how: string): void {
    this.items.push(remark(feature, 'differs', `in Gateway API: ${how}`));
  }

  leaveOut(feature: string, why = 'it is left out'): void {
    this.items.push(remark(feature, 'incomplete', `no equal in Gateway API: ${why}`));
  }
}

/** One rule of an HTTPRoute while its features are translated. */
export class RuleDraft {
  readonly of: Draft;
  readonly spelling: Spelling;
  /** The rule's filters by field name, such as `requestRedirect`. */
  readonly filters: Record<string, object> = {};
  readonly fields: Record<string, object> = {};
  /** The spec of the HAProxyRoutePolicy for this rule. */
  readonly policy: { extensions?: object; [feature: string]: unknown } = {};
  /** Whether the rule matches by PathPrefix. */
  hasPrefix = false;
  isClosed = false;

  constructor(of: Draft, spelling: Spelling) {
    this.of = of;
    this.spelling = spelling;
  }

  /** Fails closed: the rule keeps its match but gets no backend, so that no broader rule serves its requests unprotected. */
  close(feature: string, why: string): true {
    this.isClosed = true;
    this.of.items.push(
      remark(feature, 'blocked', `no equal in Gateway API: ${why}; the rule has no backend and answers 500`),
    );
    return true;
  }
}
