import { lastResult, perObject } from '@haptic/collections';
import type { PluginStatus } from '@haptic/publish';
import type { Model } from '../model.ts';
import type { AncestorOutcome, PolicyOutcome } from '../policies/outcomes.ts';
import { condition, raised } from './conditions.ts';
import { sharedStatus, type Part } from './merge.ts';

/** The status of each HAProxyRoutePolicy. Those without targets are included, so that former entries are removed. */
export function routePolicyStatuses({ topology, policies }: Model): readonly PluginStatus[] {
  const { controllerName } = topology.settings.gateway;
  return policies.map((outcome) => statusOf(outcome)(controllerName));
}

const statusOf = perObject(({ object, ancestors }: PolicyOutcome) =>
  lastResult((controllerName: string) =>
    sharedStatus(object, 'ancestors', controllerName, ancestors.map(entryOf)),
  ),
);

function entryOf({ ancestorRef, refusal, unresolved, shortfall }: AncestorOutcome): Part {
  const programmed =
    shortfall?.reason === 'PartiallyProgrammed'
      ? raised('Programmed', shortfall)
      : condition('Programmed', shortfall);
  return {
    ancestorRef,
    conditions: [
      condition('Accepted', refusal),
      condition('ResolvedRefs', unresolved),
      ...(refusal ? [] : [programmed]),
    ],
  };
}
