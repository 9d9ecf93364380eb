import { expect, test } from 'vitest';
import { hasOwnProfileRules } from '../../plugins/routing/src/templates/replaced-snippets.ts';
import { library, merged } from '../routing/libraries.ts';

const names = ['base', 'features', 'features-http', 'features-access', 'features-backends'];
const libraries = await Promise.all(names.map((name) => library(name)));
const DENY = 'http-request deny if { ssl_c_s_dn(cn) -m str banned }';

test.each([
  ['profile-mine', 'timeout queue 1s', false],
  ['profile-mine', DENY, true],
  ['profile-mine', DENY.replace(' ', '\t'), true],
  ['profile-mine', '{% include "my-rules" %}', true],
  ['profile-mine', '{{ settings.myRules | raw }}', true],
  ['profile-mine', 'redirect scheme https if !{ ssl_fc }', true],
  ['profile-base-mine', DENY, true],
  ['backends', DENY, true],
])("%s with `%s` needs the client's connection: %s", (name, template, expected) => {
  const config = merged(libraries, { templateSnippets: { [name]: { template } } });
  expect(hasOwnProfileRules(config)).toBe(expected);
});
