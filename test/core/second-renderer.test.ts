import { expect, test } from 'vitest';
import { definePlugin, z, type Hooks, type PluginContext } from '../../core/src/contract/index.ts';
import type { EnabledPlugin } from '../../core/src/host/index.ts';
import { controllerHarness } from './controller-harness.ts';
import { createController } from '../../cli/src/exports/create-controller.ts';

function plugin(name: string, setup: (context: PluginContext) => void): EnabledPlugin<Hooks> {
  return { plugin: definePlugin({ name, apiVersion: 1, options: z.strictObject({}), setup }) };
}

const mine = {
  render: plugin('my-renderer', ({ name, hooks }) =>
    hooks.render.tapPromise(name, () => Promise.reject(new Error('unused'))),
  ),
  plan: plugin('my-planner', ({ name, hooks }) =>
    hooks.plan.tap(name, () => {
      throw new Error('unused');
    }),
  ),
};

test.each([
  ['render', 'my-renderer', 'exactly one renderer is needed, enabled are renderer, my-renderer'],
  ['plan', 'my-planner', 'exactly one planner is needed, enabled are renderer, my-planner'],
] as const)('a second tap of %s is refused with the name of its plugin', async (hook, name, message) => {
  const start = controllerHarness(undefined, (options) =>
    createController({ ...options, plugins: [...options.plugins, mine[hook]] }),
  );
  await expect(start).rejects.toMatchObject({
    code: 'PLUGIN_SET',
    plugin: name,
    message: expect.stringContaining(message),
  });
});
