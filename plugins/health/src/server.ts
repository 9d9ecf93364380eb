import fastify, { type FastifyInstance } from 'fastify';
import { type ControllerAccess, type Log, redactText, type HealthReport } from '@haptic/core/contract';
import type { Build } from './build.ts';

export interface ServerOptions {
  readonly controller: ControllerAccess;
  readonly build: () => Promise<Build>;
  readonly log: Log;
}

/** Answers `/livez`, `/readyz` and `/build`. Contains no secrets. */
export function createServer({ controller, build, log }: ServerOptions): FastifyInstance {
  // Probes keep connections open, which must not delay the stop.
  const server = fastify({ forceCloseConnections: true, logger: false });
  server.get('/livez', () => 'ok\n');
  server.get('/readyz', async (_request, reply) => {
    const body = await readiness(controller);
    return reply.code(body.ready ? 200 : 503).send(body);
  });
  server.get('/build', async () => build());
  server.setNotFoundHandler((request, reply) =>
    reply.code(404).send({ error: `no such page: ${request.url}; there are /livez, /readyz and /build` }),
  );
  server.setErrorHandler((error: Error, request, reply) => {
    log.error({ err: error, path: request.url }, 'a page failed');
    return reply.code(500).send({ error: error.message });
  });
  return server;
}

/** The body of `/readyz`. */
interface Readiness {
  readonly ready: boolean;
  /** `waiting` until a configuration is accepted and all watches are synced. */
  readonly phase: string;
  /** Why the newest configuration or render is not serving. */
  readonly problem?: string;
  /** Failed checks of plugins. They do not affect readiness. */
  readonly checks: readonly Pick<HealthReport, 'plugin' | 'name' | 'problem'>[];
}

/**
 * Readiness depends only on the serving configuration. A refused new configuration or an unreachable validator does not make the controller
 * unready: the other replicas have the same problem, and the old configuration still serves.
 */
async function readiness(controller: ControllerAccess): Promise<Readiness> {
  const { phase, problem } = controller.status();
  const reports = await controller.health();
  return {
    ready: phase === 'serving',
    phase,
    ...(problem !== undefined && { problem: redactText(problem.message) }),
    checks: reports.flatMap((report) =>
      report.problem === undefined ? [] : [{ ...report, problem: redactText(report.problem) }],
    ),
  };
}
