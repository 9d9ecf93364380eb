import type { AddressInfo } from 'node:net';
import { CONTROLLER, definePlugin, FLEET, VALIDATOR_BINARY, LOCAL_PAGES } from '@haptic/core/contract';
import { describeBuild, type Build } from './build.ts';
import { addDebugPages } from './debug/pages.ts';
import { localPages } from './local-pages.ts';
import { options, type BuildFacts } from './options.ts';
import { createServer } from './server.ts';

export type { BuildFacts } from './options.ts';

const UNKNOWN: BuildFacts = { version: 'unknown', sourceHash: 'unknown' };

/** Answers health checks and debugging requests over HTTP. */
export default definePlugin({
  name: 'health',
  apiVersion: 1,
  options,
  async setup(context, { host, port, build, debug, onListening }) {
    const { log } = context;
    const controller = context.use(CONTROLLER);
    const facts = build ?? (() => Promise.resolve(UNKNOWN));
    let described: Promise<Build> | undefined;
    const describe = (): Promise<Build> => {
      described ??= describeBuild(controller, context.use(VALIDATOR_BINARY), facts).catch(
        (error: unknown) => {
          // Do not cache the failure: a retry may succeed, for example after a file was replaced.
          described = undefined;
          throw error;
        },
      );
      return described;
    };
    // Reads the digests of mounted plugins early, because the files may be replaced while the program runs.
    context.hooks.configAccepted.tap(context.name, () => void describe().catch(() => {}));
    const server = createServer({ controller, log, build: describe });
    if (debug.enabled) {
      context.provide(LOCAL_PAGES, localPages(server));
      addDebugPages(server, {
        controller,
        fleet: () => context.tryUse(FLEET)?.pods() ?? [],
        memory: debug.memory,
      });
    }
    context.onDispose(() => server.close());
    await server.listen({ host, port });
    const bound = server.server.address() as AddressInfo;
    log.info({ host, port: bound.port }, 'answers probes');
    onListening?.({ host, port: bound.port });
  },
});
