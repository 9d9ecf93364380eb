import type { z } from 'zod';
import { PluginError } from '../contract/errors.ts';
import type { PluginDefinition } from '../contract/plugin.ts';
import { checkDefinition, parseOptions, type Locate } from './definition.ts';
import { didYouMean } from '../contract/nearest.ts';

export interface PluginOrigin {
  /** Package or path, as in the configuration. */
  readonly use: string;
  readonly from: 'preset' | 'config' | 'built-in';
  readonly version?: string;
}

/** An enabled plugin with its options as written. */
export interface EnabledPlugin<H> {
  readonly plugin: PluginDefinition<z.ZodType, H>;
  readonly options?: unknown;
  readonly origin?: PluginOrigin;
  /** Positions of the options in their file, for errors. */
  readonly locate?: Locate;
}

/** A plugin whose options are checked and have their defaults. */
export interface ReadyPlugin<H> {
  readonly plugin: PluginDefinition<z.ZodType, H>;
  readonly options: unknown;
  readonly origin: PluginOrigin;
}

/** Checks all definitions and options before any `setup` runs, and sorts the plugins. */
export function parseEnabled<H>(enabled: readonly EnabledPlugin<H>[]): ReadyPlugin<H>[] {
  const errors: PluginError[] = [];
  const ready = enabled.flatMap((entry): ReadyPlugin<H>[] => {
    const { options, locate, origin = { use: entry.plugin.name, from: 'built-in' } } = entry;
    try {
      const plugin = checkDefinition<H>(origin.use, entry.plugin);
      return [{ plugin, options: parseOptions(plugin, options, locate), origin }];
    } catch (error) {
      if (!(error instanceof PluginError)) throw error;
      errors.push(error);
      return [];
    }
  });
  throwAll(errors);
  checkConfigKeys(ready);
  return sortPlugins(ready);
}

/** Throws a single error as it is and several as an AggregateError. */
export function throwAll(errors: readonly PluginError[]): void {
  if (errors.length === 1) throw errors[0]!;
  if (errors.length > 1) throw new AggregateError(errors, errors.map(({ message }) => message).join('\n'));
}

function checkConfigKeys<H>(ready: readonly ReadyPlugin<H>[]): void {
  const owners = new Map<string, string>();
  for (const { plugin } of ready) {
    if (plugin.config === undefined) continue;
    const { key } = plugin.config;
    const owner = owners.get(key);
    if (owner !== undefined) {
      throw new PluginError(
        'PLUGIN_SET',
        plugin.name,
        `owns the config key "${key}", as ${owner} does; disable one`,
      );
    }
    owners.set(key, plugin.name);
  }
}

interface Ordered {
  readonly plugin: { readonly name: string; readonly after?: readonly string[] };
}

/** Keeps the given order, except that the plugins named in a plugin's `after` move up before it if they are listed later. */
export function sortPlugins<P extends Ordered>(enabled: readonly P[]): P[] {
  const byName = new Map<string, P>();
  for (const entry of enabled) {
    const { name } = entry.plugin;
    if (byName.has(name)) {
      throw new PluginError(
        'PLUGIN_ORDER',
        name,
        'two plugins have this name; rename or disable one of them',
      );
    }
    byName.set(name, entry);
  }
  const done = new Set<P>();
  const visit = (entry: P, path: readonly string[]): void => {
    const { name } = entry.plugin;
    if (done.has(entry)) return;
    if (path.includes(name)) throw circle([...path.slice(path.indexOf(name)), name]);
    for (const first of entry.plugin.after ?? []) {
      const found = byName.get(first);
      if (found === undefined) throw unknownAfter(name, first, byName.keys());
      visit(found, [...path, name]);
    }
    done.add(entry);
  };
  for (const entry of enabled) visit(entry, []);
  return [...done];
}

function circle(names: readonly string[]): PluginError {
  return new PluginError(
    'PLUGIN_ORDER',
    names[0]!,
    `\`after\` goes in a circle: ${names.join(' → ')}; remove one of these`,
  );
}

function unknownAfter(name: string, first: string, known: Iterable<string>): PluginError {
  const names = [...known];
  return new PluginError(
    'PLUGIN_ORDER',
    name,
    `must be set up after "${first}", which is not enabled${didYouMean(first, names)} ` +
      `(enabled: ${names.join(', ')}); enable it or correct \`after\``,
  );
}
