import { expect, test } from 'vitest';
import { References } from './references.ts';

const named = (name: string): { readonly namespace: string; readonly name: string } => ({
  namespace: 'n',
  name,
});

test('a Secret is named as long as an object names it', () => {
  const references = new References();
  expect(references.update('maps', named('a'), ['n/x']), 'news').toBe(true);
  expect([...references.names()]).toEqual(['n/x']);
  expect(references.update('maps', named('b'), ['n/x']), 'no news').toBe(false);
  expect(references.update('maps', named('b'), ['n/x']), 'no news').toBe(false);
  expect(references.of('maps', named('b'))).toEqual(['n/x']);
  expect(references.update('maps', named('a'), []), 'still named by b').toBe(false);
  expect(references.has('n/x')).toBe(true);
  expect(references.update('maps', named('b'), []), 'news').toBe(true);
  expect([...references.names()]).toEqual([]);
});

test('objects missing in a new list name nothing any longer, and other watches keep their references', () => {
  const references = new References();
  references.update('maps', named('a'), ['n/x']);
  references.update('others', named('a'), ['n/y']);
  references.forget('maps');
  expect([...references.names()]).toEqual(['n/y']);
});
