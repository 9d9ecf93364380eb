/** The values of the label `method`. */
export const METHODS = 'GET HEAD POST PUT PATCH DELETE OPTIONS CONNECT TRACE other'.split(' ');

const indexes = new Map(METHODS.map((method, index) => [method, index]));

export function methodIndex(method: string): number {
  return indexes.get(method) ?? METHODS.length - 1;
}
