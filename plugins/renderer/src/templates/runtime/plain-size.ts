import { limits } from './limits.ts';

/**
 * The minimum length of a value as JSON, to be checked before serialising. A value that occurs several times counts each time: after forty
 * rounds of `x = [x, x]`, `x` is small in memory, but its JSON would exhaust the memory.
 * @throws Error for a value that is not JSON, too large or nested too deeply.
 */
export function plainSize(value: unknown): number {
  let size = 0;
  const add = (more: number): void => {
    size += more;
    if (size > limits.text) throw new Error(`longer than ${limits.text} characters`);
  };
  const visit = (item: unknown, depth: number): void => {
    if (depth > limits.nesting) throw new Error(`nested more than ${limits.nesting} deep`);
    add(1);
    if (typeof item === 'string') add(item.length);
    else if (Array.isArray(item)) for (const inner of item) visit(inner, depth + 1);
    else if (typeof item === 'object' && item !== null) {
      for (const [key, inner] of Object.entries(item)) {
        add(key.length);
        if (inner !== undefined) visit(inner, depth + 1);
      }
    } else if (typeof item === 'number' && !Number.isFinite(item)) throw new Error(`${item} is no JSON`);
    else if (item === undefined || typeof item === 'function') throw new Error(`${typeof item} is no JSON`);
  };
  visit(value, 0);
  return size;
}
