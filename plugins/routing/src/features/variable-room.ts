import { Refused, type MergedConfig } from '@haptic/core/contract';

/** Several copies of a request's headers fit into so many bytes. The global limit is for all requests together, so no size is safe. */
const SAFE_BYTES = 1_000_000;
const LIMIT = /^[ \t]*(tune\.vars\.(global|sess|txn|reqres)-max-size)[ \t]+(\d+)/gm;

/** HAProxy goes on when it cannot set a variable. A client that fills their room with headers would thus skip a guard. @throws Refused */
export function requireRoomForVariables({ haproxyConfig, templateSnippets }: MergedConfig): void {
  const texts = Object.entries(templateSnippets).map(
    ([name, one]) => [`templateSnippets.${name}`, one] as const,
  );
  const problems = [...texts, ['haproxyConfig', haproxyConfig] as const].flatMap(([where, { template }]) =>
    Array.from(template.matchAll(LIMIT)).flatMap(([, directive, scope, size]) => {
      if (Number(size) === 0 || (scope !== 'global' && Number(size) >= SAFE_BYTES)) return [];
      const expected = scope === 'global' ? 'no such limit' : `no such limit, or at least ${SAFE_BYTES}`;
      return {
        where,
        message: `with "${directive} ${size}", large headers could pass a guard; expected ${expected}`,
      };
    }),
  );
  if (problems.length > 0) throw new Refused(problems);
}
