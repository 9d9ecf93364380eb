import { expect, test } from 'vitest';
import type { Features } from './model.ts';
import { withinScopes } from './scopes.ts';

test.each<[Features, Features, Features]>([
  [{ waf: 'deny' }, { waf: 'detect', wafApplication: 'lax' }, { waf: 'deny' }],
  [
    { waf: 'deny', wafApplication: 'strict' },
    { wafApplication: 'lax' },
    { waf: 'deny', wafApplication: 'strict' },
  ],
  [{ waf: 'detect' }, { waf: 'deny', wafApplication: 'own' }, { waf: 'deny', wafApplication: 'own' }],
  [
    { bandwidth: 10, hsts: 'max-age=1' },
    { bandwidth: 5, hsts: '' },
    { bandwidth: 5, hsts: 'max-age=1' },
  ],
])('the enforced %j and the own %j become one', (enforced, own, merged) => {
  expect(withinScopes(own, [{ enforced }])).toEqual(merged);
});
