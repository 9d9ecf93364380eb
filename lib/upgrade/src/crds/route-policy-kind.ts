import { POLICY_KIND, routePolicySpec } from '@haptic/gateway';
import type { KindDefinition } from '@haptic/kube';

export const routePolicyKind: KindDefinition = {
  kind: POLICY_KIND.kind,
  plural: POLICY_KIND.plural,
  shortNames: ['hrp'],
  description:
    'Access rules and limits for the HTTPRoutes and GRPCRoutes that name it in an ExtensionRef filter.',
  spec: routePolicySpec,
  rules: {},
  columns: [{ name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }],
};
