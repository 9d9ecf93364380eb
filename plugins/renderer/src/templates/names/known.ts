import type { GlobalInput, MemberDoc, MergedConfig, RenderPlan, TemplateHelper } from '@haptic/core/contract';
import type { EffectHelper } from './effects.ts';

/** A global variable of templates, such as `resources`. Its members may depend on the configuration. */
export interface KnownGlobal {
  readonly name: string;
  readonly doc: string;
  /** The global's members as dotted paths, such as `ingresses.list`. Below any name, either all members are listed or none. */
  members(config: MergedConfig): readonly MemberDoc[];
  build(input: GlobalInput, current: RenderPlan | undefined): unknown;
}

export type KnownHelper = TemplateHelper | EffectHelper;

/** The valid property names at `path` inside a global template variable; undefined if any name is valid there. */
export function membersBelow(
  members: readonly MemberDoc[],
  path: readonly string[],
): readonly string[] | undefined {
  const prefix = path.map((part) => `${part}.`).join('');
  const below = members
    .filter(({ name }) => name.startsWith(prefix))
    .map(({ name }) => name.slice(prefix.length));
  if (below.length === 0) return path.length === 0 ? [] : undefined;
  return [...new Set(below.map((name) => name.split('.')[0]!))];
}
