import { registeredFeatures, STAGES, type FeatureDefinition } from '@haptic/routing';

function row({ name, doc, guards, enforce, extend }: FeatureDefinition): string {
  const guard = typeof guards === 'function' ? 'by value' : guards || '';
  const scopes = [enforce ? 'one value' : 'both run', extend && 'a default stays'].filter(Boolean).join('; ');
  return `| \`${name}\` | ${doc} | ${guard} | ${scopes} |`;
}

/** The shipped features in the order of a request. */
export function featureReferencePage(): string {
  const stages = Object.entries(STAGES).map(([stage, { doc }]) => {
    const rows = registeredFeatures()
      .all.filter((feature) => feature.stage === stage)
      .map(row);
    return [
      `## ${stage}`,
      '',
      doc,
      '',
      '| feature | effect | guard | enforced and own |',
      '|-|-|-|-|',
      ...rows,
      '',
    ].join('\n');
  });
  return [
    '# Features in order',
    '',
    '<!-- Generated from the definitions of the features by `npm run docs`. -->',
    '',
    'A request passes these stages and features from top to bottom, and the first answer ends it. So a preflight and a redirect need no password,',
    'and a refused client is first redirected to HTTPS. [`Features`](../../plugins/routing/src/features/model.ts) has the values. The last column says what',
    'happens where the operator [enforces](../concepts/features.md#scopes) a feature that the route has, too.',
    '',
    ...stages,
  ].join('\n');
}
