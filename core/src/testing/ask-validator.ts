import type { Candidate, Verdict, FindingCollector } from '../contract/finding.ts';
import type { PluginDefinition } from '../contract/plugin.ts';
import { validatorKindOf } from '../host/definition.ts';
import { runValidators } from '../pipeline/validators.ts';
import { startAlone, type AloneOptions } from './start-alone.ts';
import type { ConfigSet } from '../contract/config.ts';
import { SetCollector } from '../pipeline/set-collector.ts';
import { isUnloadable } from '../pipeline/proven-validator.ts';

export interface AskValidatorOptions extends AloneOptions {
  readonly signal?: AbortSignal;
}

/** Runs one validator plugin on a render, as the pipeline does, and returns its verdict. */
export async function askValidator(
  plugin: PluginDefinition,
  candidate: Candidate,
  { signal = new AbortController().signal, ...options }: AskValidatorOptions = {},
): Promise<Verdict> {
  const kind = validatorKindOf(plugin);
  if (kind === undefined) throw new TypeError(`${plugin.name} declares no validator kind`);
  await using host = await startAlone(plugin, options);
  return await runValidators(host, [kind], candidate, { signal, caller: 'validate' });
}

/** Runs a source plugin and returns its config and libraries. @throws Refused when it provides none. */
export async function askSource(
  plugin: PluginDefinition,
  { signal = new AbortController().signal, ...options }: AskValidatorOptions = {},
): Promise<ConfigSet> {
  await using host = await startAlone(plugin, options);
  const collector = new SetCollector(plugin.name);
  await host.hooks.load.promise(collector, { signal, caller: 'validate' });
  return collector.set;
}

/**
 * Lets a fake HAProxy validator pass the core's self-test, in which it must refuse deliberately invalid files.
 * Adds an error and returns true for those files; returns false for any others.
 */
export function refuseUnloadable({ rendered }: Candidate, findings: FindingCollector): boolean {
  if (!isUnloadable(rendered)) return false;
  findings.add({ severity: 'error', message: 'unknown keyword' });
  return true;
}
