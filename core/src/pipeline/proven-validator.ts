import type { Candidate } from '../contract/finding.ts';
import type { HookContext, Hooks } from '../contract/hooks.ts';
import { MAIN_CONFIG } from '../contract/paths.ts';
import type { Rendered } from '../contract/render-plan.ts';
import { ValidatorFindings } from './validator-findings.ts';

type ValidatorHook = ReturnType<Hooks['validate']['for']>;

/** Hooks whose validator has refused a deliberately invalid configuration, which shows that it really validates. */
const proven = new WeakSet<ValidatorHook>();

/** Self-tests in progress, in which a validator must refuse an invalid configuration. Parallel validations await the same one. */
const asking = new WeakMap<ValidatorHook, Promise<unknown>>();

const UNLOADABLE = new TextEncoder().encode('these words are no configuration\n');

const readUnloadable = (): Uint8Array => UNLOADABLE;

/** Replaces the rendered files with deliberately invalid ones that every HAProxy refuses. */
function unloadable({ plan }: Rendered): Rendered {
  const entry = {
    path: MAIN_CONFIG,
    kind: 'config',
    digest: '0'.repeat(64),
    size: UNLOADABLE.length,
    reloadOnChange: true,
  } as const;
  return Object.freeze({
    plan: Object.freeze({ ...plan, sections: [], files: [entry] }),
    files: Object.freeze({ entries: [entry], read: readUnloadable }),
    locate: () => undefined,
  });
}

export function isUnloadable({ files }: Partial<Rendered>): boolean {
  return files?.read === readUnloadable;
}

/**
 * Self-tests the `haproxy` validator once: it must refuse deliberately invalid files before its passes count. Otherwise
 * a plugin that never runs HAProxy could take this role and pass everything. Returns why the self-test failed, or
 * undefined.
 */
export async function unprovenReason(
  hook: ValidatorHook,
  candidate: Candidate,
  context: HookContext,
): Promise<string | undefined> {
  for (let other = asking.get(hook); other !== undefined; other = asking.get(hook)) await other;
  if (proven.has(hook)) return undefined;
  const proof = askForProof(hook, candidate, context);
  asking.set(hook, proof);
  try {
    return await proof;
  } finally {
    asking.delete(hook);
  }
}

async function askForProof(
  hook: ValidatorHook,
  candidate: Candidate,
  context: HookContext,
): Promise<string | undefined> {
  const rendered = unloadable(candidate.rendered);
  const collector = new ValidatorFindings('haproxy', rendered);
  await hook.promise(Object.freeze({ ...candidate, rendered }), collector, context);
  const names = hook.taps.map(({ name }) => name);
  const unfinished = collector.unfinished(names);
  if (unfinished.length > 0) return unfinished.join('; ');
  if (!collector.refused)
    return `${names.join(', ')}: passes files that no HAProxy loads; enable the plugin that runs haproxy -c`;
  proven.add(hook);
  return undefined;
}
