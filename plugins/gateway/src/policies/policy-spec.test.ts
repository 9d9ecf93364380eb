import { expect, test } from 'vitest';
import { checkedPolicySpec } from './policy-spec.ts';

const messagesOf = (spec: object) =>
  checkedPolicySpec.safeParse(spec).error?.issues.map(({ message }) => message);

test('a policy of the Go project gets one message that says so', () => {
  expect(messagesOf({ authentication: { jwt: {} }, rateLimit: {}, other: 1 })).toEqual([
    expect.stringMatching(/Go project.*has authentication, rateLimit/),
  ]);
  expect(messagesOf({ alow: [] })).toEqual([expect.not.stringContaining('Go project')]);
  expect(messagesOf({ allow: ['10.0.0.0/8'] })).toBeUndefined();
});
