import type { MergedConfig, Needs } from './config.ts';

const TEXTS = new Set(['haproxyConfig', 'templateSnippets', 'files']);

/** Whether the operator replaces this snippet or file of a library. The main template is "haproxyConfig". */
export function isOverridden({ overrides }: MergedConfig, name: string): boolean {
  return overrides.some((override) => TEXTS.has(override.kind) && override.name === name);
}

/** The text in force for a snippet or file of a library, be it the library's or the operator's copy. */
export function textInForce(config: MergedConfig, name: string): string | undefined {
  if (name === 'haproxyConfig') return config.haproxyConfig.template;
  const now = config.yielded?.find((one) => TEXTS.has(one.kind) && one.name === name)?.renamed ?? name;
  return (config.templateSnippets[now] ?? config.files[now])?.template;
}

/** The replaced snippets and files that lack a text which a validation test needs. */
export function unmetNeeds(
  config: MergedConfig,
  needs: Needs,
): readonly { readonly name: string; readonly mark: string }[] {
  return Object.entries(needs)
    .filter(
      ([name, mark]) => isOverridden(config, name) && textInForce(config, name)?.includes(mark) === false,
    )
    .map(([name, mark]) => ({ name, mark }));
}
