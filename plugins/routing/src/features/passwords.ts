import { perObject } from '@haptic/collections';
import { encodeText } from '../model/condition.ts';
import { digest } from '../model/digest.ts';
import type { BasicAuth } from './model.ts';

const unsalted = /^(?:\{PLAIN\}.{1,256}|\{SHA\}[A-Za-z0-9+/]{27}=)$/;
const checkedByLua =
  /^(?:\{SSHA\}[A-Za-z0-9+/=]{28,128}|\$(?:1|apr1|[56](?:\$rounds=\d{4,9})?)\$[!-#%-~]{0,16}\$[A-Za-z0-9./]{22,86})$/;
/** bcrypt and DES. HAProxy's userlist checks them, so a new one needs a reload. */
const checkedByUserlist = /^(?:\$2[aby]\$(?:0[4-9]|[1-3]\d)\$[A-Za-z0-9./]{53}|[A-Za-z0-9./]{13})$/;

/** Limits hash cost: a password check blocks a HAProxy thread. */
const mostShaRounds = 20_000;
const mostBcryptRounds = 2 ** 12;

export function isKnownHash(hash: string): boolean {
  return [unsalted, checkedByLua, checkedByUserlist].some((form) => form.test(hash));
}

/** Why HAProxy cannot check the passwords, or undefined. The message contains no user names or hashes, which are secret. */
export function usersProblem(users: BasicAuth['users']): string | undefined {
  for (const [index, { hash }] of users.entries()) {
    if (!isKnownHash(hash)) {
      return `user ${index + 1} has an unknown hash, expected $apr1$, $1$, $2y$, $5$, $6$, DES, {SHA}, {SSHA} or {PLAIN}`;
    }
    const bcryptRounds = hash.startsWith('$2') ? 2 ** Number(hash.slice(4, 6)) : 0;
    if (bcryptRounds > mostBcryptRounds || Number(/^\$.\$rounds=(\d+)/.exec(hash)?.[1]) > mostShaRounds) {
      return `the hash of user ${index + 1} is too slow, expected a bcrypt cost up to 12 or at most ${mostShaRounds} rounds`;
    }
  }
  return undefined;
}

/**
 * The id of a user list in `features-users.map`. The id also appears in files that are not secret, so it is computed without unsalted
 * hashes and plain passwords, which could be guessed from it.
 */
export const usersId = perObject((users: BasicAuth['users']): string =>
  digest(JSON.stringify(users.map(({ name, hash }) => [name, unsalted.test(hash) ? '' : hash]))).slice(0, 16),
);

/**
 * The basic auth users of a route, as entries of `features-users.map` and of HAProxy's `userlist`. For a hash that only a userlist can
 * check (bcrypt, DES), the map value is `@` and the name of its user there.
 */
export function userEntries(
  routeId: string,
  users: BasicAuth['users'],
): Record<'users' | 'userlist', { key: string; value: string }[]> {
  const list = `${routeId}|${usersId(users)}`;
  const isListed = (hash: string): boolean => checkedByUserlist.test(hash);
  return {
    users: users.map(({ name, hash }) => ({
      key: `${list}|${encodeText(name)}`,
      value: isListed(hash) ? `@${digest(hash)}` : encodeText(hash),
    })),
    userlist: users
      .filter(({ hash }) => isListed(hash))
      .map(({ hash }) => ({ key: digest(hash), value: hash })),
  };
}
