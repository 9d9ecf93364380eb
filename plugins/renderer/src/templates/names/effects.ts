import type { TemplateHelper } from '@haptic/core/contract';
import { parseSignature } from './helper.ts';

/** Helpers built into the compiler, because they need the render's state, the call's position, or an argument at compile time. */
export interface EffectHelper extends Omit<TemplateHelper, 'call'> {
  readonly name: 'fail' | 'warn' | 'path' | 'matches';
  readonly compiled: true;
}

function effect(name: EffectHelper['name'], signature: string, doc: string): EffectHelper {
  return { ...parseSignature(signature), name, doc, compiled: true };
}

export const effectHelpers: readonly EffectHelper[] = [
  effect('fail', 'fail(message)', 'Refuses the render.'),
  effect('warn', 'warn(object, reason, message)', 'Emits a Kubernetes Event on the object and goes on.'),
  effect(
    'path',
    'path(kind, name) → text',
    'The path of a named file; kind is map, file, certificate, crt-list, ca, ticket-keys or token-key. The only way to name a file.',
  ),
  effect(
    'matches',
    'matches(text, "pattern") → boolean',
    'Whether the pattern is found in the text. RE2 syntax, a literal, compiled at load; linear in the length of the text.',
  ),
];
