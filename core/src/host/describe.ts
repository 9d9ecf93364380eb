import type { ValidatorKind } from '../contract/finding.ts';
import { validatorKindOf } from './definition.ts';
import type { PluginOrigin } from './enabled.ts';
import type { Host } from './host.ts';
import { redact } from './logging/redact.ts';

export interface PluginDescription {
  readonly name: string;
  /** Position in the order of set-up, from 1. */
  readonly position: number;
  readonly origin: PluginOrigin;
  readonly apiVersion: number;
  /** Its kind, if it is a validator. */
  readonly judge?: ValidatorKind;
  readonly after: readonly string[];
  readonly hooks: readonly string[];
  readonly services: readonly string[];
  /** Defaults are filled in and secrets redacted. */
  readonly options: unknown;
}

export function describePlugins<H extends object>(host: Host<H>): PluginDescription[] {
  return host.plugins.map(({ plugin, options, origin }, index) => ({
    name: plugin.name,
    position: index + 1,
    origin,
    apiVersion: plugin.apiVersion,
    ...(validatorKindOf(plugin) && { judge: validatorKindOf(plugin)! }),
    after: plugin.after ?? [],
    hooks: host.hooksOf(plugin.name),
    services: host.servicesOf(plugin.name),
    options: redact(options),
  }));
}
