import type { KubeObject } from '@haptic/core/contract';
import type { PluginStatus } from '@haptic/publish';
import { GROUP, isFault } from '../api/common.ts';
import type { Gateway } from '../gateways/gateway.ts';
import type { GatewayListener } from '../gateways/listener.ts';
import type { Model } from '../model.ts';
import type { TlsPolicy } from '../policies/backend-tls.ts';
import { watchOf } from '../reading/cluster.ts';
import type { TranslatedRoute } from '../routes/translate.ts';
import { condition, raised } from './conditions.ts';
import { GatewayStatus } from './gateway-status.ts';
import { ownStatus, sharedStatus } from './merge.ts';
import { SUPPORTED_FEATURES } from './supported-features.ts';

/** The statuses of all objects. Routes and policies of other controllers are included, since they may have outdated entries of this one. */
export function statusesOf(model: Model): readonly PluginStatus[] {
  const { classes, gateways, settings } = model.topology;
  const attached = new Map<GatewayListener, number>();
  for (const { listeners } of model.translated) {
    for (const listener of listeners) attached.set(listener, (attached.get(listener) ?? 0) + 1);
  }
  const supportedFeatures = SUPPORTED_FEATURES.toSorted().map((name) => ({ name }));
  return [
    ...Array.from(classes, ([object, refusal]) =>
      ownStatus(object, { conditions: [condition('Accepted', refusal)], supportedFeatures }),
    ),
    ...gateways.flatMap((gateway) => new GatewayStatus(gateway, model, attached).all()),
    ...model.translated.map((route) => routeStatus(route, settings.gateway.controllerName)),
    ...policyStatuses(model),
  ];
}

const known = new WeakMap<
  TranslatedRoute,
  { readonly controllerName: string; readonly status: PluginStatus }
>();

function routeStatus(route: TranslatedRoute, controllerName: string): PluginStatus {
  if (known.get(route)?.controllerName !== controllerName) {
    const entries = route.attachments.map(({ ref, refusal, unresolved, partial }) => ({
      parentRef: ref,
      conditions: [
        condition('Accepted', refusal),
        condition('ResolvedRefs', unresolved),
        ...(partial ? [raised('PartiallyInvalid', partial)] : []),
      ],
    }));
    known.set(route, {
      controllerName,
      status: sharedStatus(route.object, 'parents', controllerName, entries),
    });
  }
  return known.get(route)!.status;
}

/** A policy has an entry for each Gateway with a route to one of its Services. A fault on any of them is reported. */
function policyStatuses({ topology, translated }: Model): readonly PluginStatus[] {
  const uses = new Map<KubeObject, Map<Gateway, TlsPolicy>>(
    watchOf(topology, 'backendtlspolicies')
      .list()
      .map((object) => [object, new Map()]),
  );
  if (uses.size === 0) return [];
  for (const { gateway, tlsPolicies } of translated.flatMap(({ attachments }) => attachments)) {
    for (const policy of tlsPolicies) {
      const byGateway = uses.get(policy.object);
      if (!isFault(byGateway?.get(gateway)?.tls)) byGateway?.set(gateway, policy);
    }
  }
  return Array.from(uses, ([object, byGateway]) => {
    const entries = Array.from(byGateway, ([gateway, { tls, unresolved }]) => {
      const { namespace, name } = gateway.object.metadata;
      return {
        ancestorRef: { group: GROUP, kind: 'Gateway', namespace, name },
        conditions: [
          condition('Accepted', isFault(tls) ? tls : undefined),
          condition('ResolvedRefs', unresolved),
        ],
      };
    });
    return sharedStatus(object, 'ancestors', topology.settings.gateway.controllerName, entries);
  });
}
