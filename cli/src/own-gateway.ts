import type { Hooks } from '@haptic/core/contract';
import type { EnabledPlugin } from '@haptic/core/host';
import { shippedLibraries } from './shipped-libraries.ts';

const library = shippedLibraries.find((path) => path.endsWith('gateway.yaml'));

type Options = Readonly<Record<string, unknown>>;

/**
 * Handles an operator's plugin named `gateway` that is unrelated to the shipped plugin which it replaces. If it does not know the option
 * `serveWithoutClasses`, that option and the template library `gateway` are removed.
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
