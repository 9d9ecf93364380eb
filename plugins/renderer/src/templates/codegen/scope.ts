import type { Reads } from './reads.ts';
import type { TextShape } from '../text/text-mode.ts';

/** The static type of an expression: plain data, a result of `path(…)`, or already escaped template output (`TextShape`). */
export type StaticType = 'value' | 'path' | TextShape;

export function isText(type: StaticType): type is TextShape {
  return type === 'lines' || type === 'inline';
}

export interface Variable {
  /** The variable's name in the generated JavaScript. It never comes from template text. */
  readonly js: string;
  readonly type: StaticType;
  /** The kind of the variable for messages. Only variables declared by `set` can be assigned. */
  readonly kind: 'variable' | 'loop variable' | 'parameter' | 'loop';
}

/** The variables that one block sees. */
export class Scope {
  readonly #variables = new Map<string, Variable>();
  readonly #parent: Scope | undefined;
  readonly #memo: Reads | undefined;

  /** @param memo Set for the scope of a `{% memo %}` block: collects the outer variables that the block reads. */
  constructor(parent?: Scope, memo?: Reads) {
    this.#parent = parent;
    this.#memo = memo;
  }

  find(name: string): Variable | undefined {
    const own = this.#variables.get(name);
    if (own !== undefined) return own;
    const outer = this.#parent?.find(name);
    if (outer !== undefined) this.#memo?.variables.add(name);
    return outer;
  }

  /** Whether the variable is declared outside of the enclosing `{% memo %}` block. */
  isBeyondMemo(name: string): boolean {
    if (this.#variables.has(name)) return false;
    if (this.#memo !== undefined) return this.#parent?.find(name) !== undefined;
    return this.#parent?.isBeyondMemo(name) ?? false;
  }

  declare(name: string, variable: Variable): void {
    this.#variables.set(name, variable);
  }

  /** The names of all visible variables, for "did you mean" hints. */
  names(): string[] {
    return [...this.#variables.keys(), ...(this.#parent?.names() ?? [])];
  }
}
