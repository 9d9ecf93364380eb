import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { usersId, usersProblem } from '../../passwords.ts';
import { flag, line, list, without } from '../../value-schemas.ts';

export const basicAuthFeature = defineFeature({
  name: 'basicAuth',
  doc: 'Asks for a password with 401.',
  schema: z.strictObject({
    realm: line.max(256),
    users: list(z.strictObject({ name: line.min(1).max(256), hash: line }), 10_000).superRefine(
      without(usersProblem),
    ),
    forward: flag,
  }),
  guards: 'identity',
  stage: 'access',
  needs: ['editsRequest'],
  encode: (auth) => ({ ...auth, users: usersId(auth.users) }),
  explain: ({ realm, users }) => `asks for a password in the realm "${realm}"; users: ${users.length}`,
  doubt: 'a wrong password gets 401',
});
