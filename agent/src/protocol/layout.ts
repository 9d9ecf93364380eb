import { join } from 'node:path';

/** Paths that the agent, the supervisor and HAProxy share. */
export interface Layout {
  readonly baseDir: string;
  readonly masterSocket: string;
  /** The `stats socket` of the worker. The configuration must declare it. */
  readonly workerSocket: string;
  /** The file in which the supervisor records the running HAProxy. */
  readonly startRecord: string;
  /** A listener of the bootstrap configuration: HAProxy needs at least one. */
  readonly bootstrapSocket: string;
}

/** The value of `HAPTIC_TEXT`, normally a config digest, in the bootstrap configuration that runs before the first plan. */
export const BOOTSTRAP_TEXT = 'bootstrap';

/** Bytes in the path of a unix socket, without the terminator. */
export const SOCKET_PATH_LIMIT = 107;

/** @throws RangeError when the path of a socket is too long. */
export function layout(baseDir: string, socketDir: string): Layout {
  const paths = {
    baseDir,
    masterSocket: join(socketDir, 'master.sock'),
    workerSocket: join(socketDir, 'worker.sock'),
    startRecord: join(socketDir, 'haproxy.json'),
    bootstrapSocket: join(socketDir, 'bootstrap.sock'),
  };
  if (Buffer.byteLength(paths.bootstrapSocket) > SOCKET_PATH_LIMIT) {
    throw new RangeError(
      `${socketDir}: too long for socket paths, expected at most ${SOCKET_PATH_LIMIT} bytes in all`,
    );
  }
  return paths;
}
