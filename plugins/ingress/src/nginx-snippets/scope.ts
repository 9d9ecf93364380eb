import type { Rule, Test } from '@haptic/routing';
import { Untranslatable } from './needs.ts';
import type { Directive } from './parse.ts';
import type { Variables } from './variables.ts';

/** Where ingress-nginx puts a snippet: configuration-snippet, server-snippet, auth-snippet. */
export type SnippetPlace = 'location' | 'server' | 'auth';

/** The rules of a snippet or of one `location`, by the phase in which nginx runs them. */
export interface Phases {
  readonly headers: Rule[];
  /** `return` and `rewrite`. */
  readonly flow: Rule[];
  readonly access: Rule[];
}

/** The block in which a directive stands. */
export interface Scope {
  readonly place: SnippetPlace;
  /** The names of the enclosing blocks. */
  readonly within: readonly string[];
  readonly siblings: readonly Directive[];
  readonly parent?: Scope;
  readonly when: readonly Test[];
  readonly phases: Phases;
  readonly variables: Variables;
  /** HAPTIC annotations, without the prefix. */
  readonly spelling: Record<string, string>;
}

export type Remark = { readonly differs: string } | { readonly unneeded: string };

/** Translates a directive into the scope. Returns a remark unless it behaves exactly as in nginx. @throws Untranslatable */
export type Translator = (directive: Directive, scope: Scope) => Remark | void;

/**
 * Checks the number of arguments. Too many usually mean a missing semicolon, which would swallow the next directive.
 * @throws Untranslatable
 */
export function argumentsOf({ args }: Directive, fewest: number, most = fewest): [string, ...string[]] {
  if (args.length >= fewest && args.length <= most) return args as [string, ...string[]];
  throw new Untranslatable(
    `needs ${fewest === most ? most : `${fewest} to ${most}`} arguments and has ${args.length}`,
  );
}

const SECONDS: Readonly<Record<string, number>> = {
  '': 1,
  s: 1,
  m: 60,
  h: 3600,
  d: 86_400,
  w: 604_800,
  M: 2_592_000,
  y: 31_536_000,
};

/** A time of nginx, such as `90` or `1h30m`. @throws Untranslatable */
export function secondsOf(time: string): number {
  if (!/^(?=\d)(\d{1,9}[smhdwMy])*\d{0,9}$/.test(time))
    throw new Untranslatable('needs a time in whole seconds', false);
  return time
    .matchAll(/(\d+)(\D?)/g)
    .reduce((sum, [, count, unit]) => sum + Number(count) * SECONDS[unit!]!, 0);
}
