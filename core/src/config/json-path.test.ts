import { describe, expect, it } from 'vitest';
import { parseJsonPath, readJsonPath } from './json-path.ts';

const value = {
  metadata: { name: 'web', labels: { 'a.b/c': 'x', "it's": 'y' } },
  ports: [
    { name: 'http', port: 80 },
    { name: 'https', port: 443, names: ['a', 'b'] },
  ],
  on: true,
  none: null,
  list: [[1], [2, 3]],
};

describe('a path', () => {
  it.each([
    ['$', [value], true],
    ['$.metadata.name', ['web'], true],
    ['$.metadata.labels["a.b/c"]', ['x'], true],
    [String.raw`$.metadata.labels['it\'s']`, ['y'], true],
    ['$.ports[0].port', [80], true],
    ['$.ports[-1].name', ['https'], true],
    ['$.ports[7]', [], true],
    ['$.nothing.below', [], true],
    ['$.metadata.name.length', [], true],
    ['$.toString', [], true],
    ['$.none', [null], true],
    ['$.ports[*].name', ['http', 'https'], false],
    ['$.metadata.labels.*', ['x', 'y'], false],
    ['$.list[*]', [[1], [2, 3]], false],
    ['$.list[*][*]', [1, 2, 3], false],
    ['$.ports[?@.name == "https"].port', [443], false],
    ["$.ports[?(@.name=='http')].port", [80], false],
    ['$.ports[?@.port == 443].names[1]', ['b'], false],
    ['$.ports[?@.names[0] == "a"].name', ['https'], false],
    ['$.ports[?@.name == null]', [], false],
    ['$.ports[?@.names].port', [443], false],
    ['$.ports[?@.port > 80 && @.name != "a,b..c($"].port', [443], false],
    ['$.ports[?@["name"] == "http"].port', [80], false],
    ['$.ports[?@.name && @.port && @.names].port', [443], false],
    ['$.ports[1:].port', [443], false],
    ['$.ports[01].port', [443], true],
    ['$.metadata.labels.no-such', [], true],
  ])('%s', (text, found, single) => {
    const path = parseJsonPath(text);
    expect(readJsonPath(path, value)).toEqual(found);
    expect(path.single).toBe(single);
  });

  it.each([
    ['', 'at its end'],
    ['ports', 'at character 1'],
    ['$.', 'at its end'],
    ['$.ports[', 'at its end'],
    ['$.ports[x]', 'at character 9'],
    ['$.ports[?(@.name == "x"]', 'at character 24'],
    ['$.ports[?@.name == "x")]', 'at character 23'],
    ['$[(@.length-1)]', 'at character 3'],
    [String.raw`$["\x"]`, 'at character 5'],
    ['$..name', 'with descendants'],
    ['$[0,0][0,0]', 'with lists of selectors'],
    ['$[?length(@) > 1]', 'with functions'],
    ['$[?$.*]', 'with $ in a filter'],
    ['$[?((@.a))]', 'with nested parentheses'],
    ['$[?@[?@.a]]', 'with nested brackets'],
  ])('is not %j', (text, why) => {
    expect(() => parseJsonPath(text)).toThrow(`is not understood ${why}: `);
  });

  it.each(['0.5', '-0.5', '0.0', '-0.0', '0.125', '0.05e1', '10.5', '0', '"0.5"'])(
    'compares with %s',
    (literal) => {
      const n: unknown = JSON.parse(literal);
      const path = parseJsonPath(`$[?@.n == ${literal}].name`);
      expect(
        readJsonPath(path, [
          { n: n as number, name: 'it' },
          { n: 7, name: 'other' },
        ]),
      ).toEqual(['it']);
    },
  );

  it('may have hyphens in names', () => {
    const path = parseJsonPath('$.a-b[?@.c-d == "e.f-g"].h');
    expect(readJsonPath(path, { 'a-b': [{ 'c-d': 'e.f-g', h: 1 }, { h: 2 }] })).toEqual([1]);
  });

  it('takes no time that grows faster than its text', () => {
    expect(() => parseJsonPath(`$${'["a'.repeat(20_000)}`)).toThrow('not understood');
  });
});
