import { expect, test } from 'vitest';
import { profileFeatures } from './profile.ts';
import { featureKeywords } from './server-keywords.ts';

test.each([
  ['http1', ['a.test'], true, true],
  ['http1', ['a.test', 'b.test'], true, false],
  ['http2', ['a.test', 'b.test'], false, true],
  ['http2', ['b.test'], true, false],
] as const)(
  '%s to a.test with the names %j is probed: %s, and checked: %s',
  (protocol, names, isProbed, isChecked) => {
    const subjectAltNames = names.map((value) => ({ kind: 'dns' as const, value }));
    const features = { protocol, tls: { ca: 'system', sni: 'a.test', subjectAltNames } };
    expect(profileFeatures(features).probesNames).toBe(isProbed);
    expect(featureKeywords(features, ['check'], []).includes('check')).toBe(isChecked);
  },
);
