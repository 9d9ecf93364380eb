/** How many steps of the render's budget a value costs. One step stands for about four bytes of memory. */
export const costs = {
  /** Fixed cost of a text, besides its characters. */
  text: 8,
  list: 8,
  object: 16,
  /** An item of a list, or a member of an object. */
  item: 8,
} as const;

/** Cost of reading a value. V8 flattens a concatenated string on its first read, which costs as much as creating it. */
export function walkingCost(value: unknown): number {
  if (typeof value === 'string') return value.length >> 1;
  return Array.isArray(value) ? value.length : 0;
}

/** Cost of creating a value: its own size without the values that it refers to. */
export function makingCost(value: unknown): number {
  if (typeof value === 'string') return costs.text + (value.length >> 1);
  return Array.isArray(value) ? costs.list + value.length * costs.item : 0;
}
