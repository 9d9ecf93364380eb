import renderer, { rendererPlugin, type TemplateEngine } from '@haptic/renderer';
import { startController, type Controller, type ControllerOptions } from '@haptic/core/runtime';

/** A controller with these plugins and the shipped renderer. Nothing runs yet. @throws PluginError when a plugin cannot start. */
export function createController(options: ControllerOptions): Promise<Controller> {
  const isThere = options.plugins.some(({ plugin }) => plugin.name === renderer.name);
  return startController(
    isThere ? options : { ...options, plugins: [{ plugin: renderer }, ...options.plugins] },
  );
}

/** Like `createController`, with another template engine. */
export function composeController(options: ControllerOptions, engine: TemplateEngine): Promise<Controller> {
  return createController({
    ...options,
    plugins: [{ plugin: rendererPlugin(() => engine) }, ...options.plugins],
  });
}
