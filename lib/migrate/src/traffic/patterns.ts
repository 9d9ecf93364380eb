import { RE2JS } from 're2js';

type Matcher = (text: string) => readonly (string | null | undefined)[] | null;

/** The regular expressions of Ingresses. The texts come from the internet, so those that could take long run in linear time. */
export class Patterns {
  readonly #compiled = new Map<string, Matcher | undefined>();

  /** The match and its groups; null for no match, and undefined if only PCRE can tell. */
  match(pcre: string, text: string): ReturnType<Matcher> | undefined {
    if (!this.#compiled.has(pcre))
      this.#compiled.set(pcre, matcherOf(pcre.replace(/^\(\*LIMIT_MATCH=\d+\)/, '')));
    return this.#compiled.get(pcre)?.(text);
  }
}

/** A repeated group, or more than two repetitions. */
const MAY_BE_SLOW = /\)[*+{]|(?:[*+].*){3}/;
/** Escapes and classes that JavaScript reads differently. */
const ONLY_PCRE = /\\[AzZQEhHRKGXNCpPeavVgo]|\[:/;

function matcherOf(pcre: string): Matcher | undefined {
  const attempts = MAY_BE_SLOW.test(pcre) || ONLY_PCRE.test(pcre) ? [linear] : [native, linear];
  for (const compile of attempts) {
    try {
      return compile(pcre);
    } catch {
      continue;
    }
  }
  return undefined;
}

function native(pcre: string): Matcher {
  const rest = pcre.replace(/^(\^?(?:\(\?:)?)\(\?i\)/, '$1');
  const regex = new RegExp(rest, rest === pcre ? '' : 'i');
  return (text) => regex.exec(text);
}

function linear(pcre: string): Matcher {
  const regex = RE2JS.compile(pcre);
  return (text) => {
    const matcher = regex.matcher(text);
    return matcher.find()
      ? Array.from({ length: matcher.groupCount() + 1 }, (_, index) => matcher.group(index))
      : null;
  };
}
