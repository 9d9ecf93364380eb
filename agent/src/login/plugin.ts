import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { API_VERSION, type PluginDefinition } from '@haptic/core/contract';
import { z } from 'zod';
import type { AgentHooks } from '../hooks.ts';
import { POD } from '../plugins/contract.ts';
import type { Flow } from './flow.ts';
import { questionOf } from './question.ts';

const options = z.strictObject({});

/** Answers the questions of the feature `oidc`. Requests with a session never get here. */
const login: PluginDefinition<typeof options, AgentHooks> = {
  name: 'login',
  apiVersion: API_VERSION,
  options,
  async setup({ name, use, log }) {
    let flow: Promise<Flow> | undefined;
    async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
      // Most agents never need the library and its memory.
      flow ??= import('./flow.ts').then((module) => new module.Flow(log));
      const {
        status,
        location,
        cookies = [],
        text,
      } = await (await flow).answer(request.url!.slice(1), questionOf(request));
      response.writeHead(status, { ...(location && { location }), 'set-cookie': [...cookies] });
      response.end(text && `${text}\n`);
    }
    const server = createServer({ maxHeaderSize: 512 * 1024 }, (request, response) => {
      answer(request, response).catch((error: unknown) => {
        log.error({ why: error instanceof Error && error.name }, 'cannot answer a question about a login');
        response.destroy();
      });
    });
    await use(POD)
      .listen(name, server)
      .catch((error: unknown) => log.warn({ err: error }, 'users cannot sign in at this pod'));
  },
};
export default login;
