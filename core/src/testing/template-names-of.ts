import { checkTemplateGlobal, checkTemplateHelper } from '../contract/check-template-names.ts';
import type { PluginDefinition } from '../contract/plugin.ts';
import { TEMPLATE_NAMES, type TemplateGlobal, type TemplateHelper } from '../contract/services.ts';
import { offer } from '../host/services.ts';
import { startAlone, type AloneOptions } from './start-alone.ts';

export interface AddedNames {
  readonly helpers: readonly TemplateHelper[];
  readonly globals: readonly TemplateGlobal[];
}

/** The template helpers and globals that a plugin registers. Use: `renderBody(template, await templateNamesOf(plugin))`. */
export async function templateNamesOf(
  plugin: PluginDefinition,
  { services = [], ...options }: AloneOptions = {},
): Promise<AddedNames> {
  const helpers: TemplateHelper[] = [];
  const globals: TemplateGlobal[] = [];
  const names = {
    helper(helper: TemplateHelper, ...more: readonly unknown[]) {
      checkTemplateHelper(helper, ...more);
      helpers.push(helper);
    },
    global(global: TemplateGlobal, ...more: readonly unknown[]) {
      checkTemplateGlobal(global, ...more);
      globals.push(global);
    },
  };
  const host = await startAlone(plugin, {
    ...options,
    services: [...services, offer(TEMPLATE_NAMES, names)],
  });
  await host.close();
  return { helpers, globals };
}
