import type { Hooks } from '@haptic/core/contract';
import type { EnabledPlugin } from '@haptic/core/host';
import { shippedLibraries } from './shipped-libraries.ts';

const library = shippedLibraries.find((path) => path.endsWith('gateway.yaml'));

type Options = Readonly<Record<string, unknown>>;

/**
 * Keeps an operator's plugin working if it happens to be named `gateway` and so replaces the shipped Gateway API plugin. Unless it accepts
 * the shipped plugin's option `serveWithoutClasses`, that option and the shipped template library `gateway` are removed.
 */
export function withOwnGateway(plugins: readonly EnabledPlugin<Hooks>[]): readonly EnabledPlugin<Hooks>[] {
  const own = plugins.find(({ plugin, origin }) => plugin.name === 'gateway' && origin?.from === 'config');
  if (own === undefined) return plugins;
  const read = own.plugin.options.safeParse(own.options).data as Options | undefined;
  if (read?.['serveWithoutClasses'] !== undefined) return plugins;
  return plugins.map((entry) => {
    const { serveWithoutClasses: _, ...options } = entry.options as Options;
    if (entry === own) return { ...entry, options };
    const { libraries } = options;
    if (entry.plugin.name !== 'source-file' || !Array.isArray(libraries)) return entry;
    return { ...entry, options: { ...options, libraries: libraries.filter((path) => path !== library) } };
  });
}
