import { POLICY_KIND, routePolicySpec } from '@haptic/gateway';
import type { KindDefinition } from '@haptic/kube';
import { policyStatus } from './status-schema.ts';

export const routePolicyKind: KindDefinition = {
  kind: POLICY_KIND.kind,
  plural: POLICY_KIND.plural,
  shortNames: ['hrp'],
  description:
    'Features such as access rules and limits, for the Gateways, listeners, routes and rules that it targets or that name it in a filter.',
  spec: routePolicySpec,
  status: policyStatus,
  labels: { 'gateway.networking.k8s.io/policy': 'Inherited' },
  rules: {},
  columns: [
    {
      name: 'Accepted',
      type: 'string',
      jsonPath: '.status.ancestors[0].conditions[?(@.type=="Accepted")].status',
    },
    { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
  ],
};
