import type { Plugin } from 'rolldown';

const refuse = (what: string): string => `() => { throw new Error('the bundle has no ${what}'); }`;

/** CommonJS texts that take the place of modules whose loading delays every start. */
const SUBSTITUTES: Readonly<Record<string, string>> = {
  // Fastify loads its compilers of JSON schemas for each server. No route has such a schema: zod checks the requests.
  '@fastify/ajv-compiler': `module.exports = () => ${refuse('validator of JSON schemas')};`,
  '@fastify/fast-json-stringify-compiler': `module.exports = () => ${refuse('serializer of JSON schemas')};`,
  'light-my-request': `module.exports = ${refuse('injection of requests')};`,
  // An import of this module reads all its exports, and `WebSocket` loads a second copy of undici.
  'node:http': `module.exports = process.getBuiltinModule('node:http');`,
};

const PREFIX = '\0substitute:';

export const substitutes: Plugin = {
  name: 'substitutes',
  resolveId: {
    filter: { id: new RegExp(`^(?:${Object.keys(SUBSTITUTES).join('|')})$`) },
    handler: (id) => PREFIX + id,
  },
  load: {
    filter: { id: /substitute:/ },
    handler: (id) => SUBSTITUTES[id.slice(PREFIX.length)],
  },
};
