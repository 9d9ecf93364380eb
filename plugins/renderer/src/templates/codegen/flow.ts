import type { ForNode } from '../syntax/nodes.ts';
import type { TextMode, TextState } from '../text/text-mode.ts';

interface Exits {
  readonly breaks: TextState[];
  readonly continues: TextState[];
}

/**
 * Tracks the escaping states, such as "inside quotes", in which each loop body can begin. The template is compiled repeatedly until a
 * pass adds no state.
 */
export class Flow {
  readonly #starts = new Map<ForNode, TextState>();
  #exits = new Map<ForNode, Exits>();
  #changed = false;

  /** Starts another pass. Returns false if the last pass found no new state. */
  next(): boolean {
    const again = this.#changed;
    this.#changed = false;
    this.#exits = new Map();
    return again;
  }

  /** The escaping state at the beginning of a loop body, as far as earlier passes have found. */
  enter(node: ForNode, before: TextState, mode: TextMode): TextState {
    this.#exits.set(node, { breaks: [], continues: [] });
    const known = this.#starts.get(node);
    return known === undefined ? before : (mode.merge(known, before) ?? before);
  }

  leave(node: ForNode, kind: 'break' | 'continue', state: TextState): void {
    const exits = this.#exits.get(node)!;
    (kind === 'break' ? exits.breaks : exits.continues).push(state);
  }

  exits(node: ForNode): Exits {
    return this.#exits.get(node)!;
  }

  /** Adds an escaping state in which the loop body can begin. */
  repeat(node: ForNode, state: TextState, mode: TextMode): void {
    const known = this.#starts.get(node);
    if (known !== undefined && mode.isSame(known, state)) return;
    this.#starts.set(node, state);
    this.#changed = true;
  }
}
