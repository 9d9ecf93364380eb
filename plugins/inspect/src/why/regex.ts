import { runInNewContext } from 'node:vm';
import { RE2JS } from 're2js';

/** Time limit for all regular expressions of one request. */
const BUDGET_MS = 1_000;
/** Escapes and classes that JavaScript reads differently from PCRE. */
const ONLY_PCRE = /\\[AzZQEhHRKGXNCpPeavVgo]|\[:/;

/** Matches the PCRE patterns of tenants without letting one block the controller. */
export class Regexes {
  #leftMs = BUDGET_MS;

  /** Undefined if the pattern needs PCRE itself, or too much time. */
  test(pcre: string, text: string): boolean | undefined {
    if (this.#leftMs < 1) return undefined;
    const pattern = pcre.replace(/^\(\*LIMIT_MATCH=\d+\)/, '');
    const start = performance.now();
    try {
      return RE2JS.compile(pattern).matcher(text).find();
    } catch {
      return this.#backtrack(pattern, text);
    } finally {
      this.#leftMs -= performance.now() - start;
    }
  }

  /** Falls back to JavaScript's backtracking engine for lookarounds and back references. */
  #backtrack(pattern: string, text: string): boolean | undefined {
    if (ONLY_PCRE.test(pattern)) return undefined;
    try {
      const rest = pattern.replace(/^(\^?(?:\(\?:)?)\(\?i\)/, '$1');
      const regex = new RegExp(rest, rest === pattern ? '' : 'i');
      return runInNewContext(
        'regex.test(text)',
        { regex, text },
        { timeout: Math.ceil(this.#leftMs / 4) },
      ) as boolean;
    } catch {
      return undefined;
    }
  }
}
