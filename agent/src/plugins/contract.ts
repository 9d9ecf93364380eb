import type { Server } from 'node:net';
import { serviceKey, type PluginDefinition, type ServiceKey, type z } from '@haptic/core/contract';
import type { AgentHooks } from '../hooks.ts';

/** The HAProxy beside the agent. All that these calls open is closed when the agent stops. Errors of listeners are logged. */
export interface PodService {
  /** Serves HAProxy on `plugin-NAME.sock` in the folder `haproxy.paths.socketDir` of templates. Returns the path. */
  listen(name: string, server: Server): Promise<string>;
  /** Calls the listener with the lines that HAProxy wrote by `log fd@3`, in batches. The records of the metrics by route are left out. */
  onRecords(listener: (lines: readonly string[]) => void): void;
  /**
   * Calls the listener with a file of the applied plan, such as `files/keys.json`: at once, and after each apply or rollback that changes it.
   * The content is undefined while the plan has no such file.
   */
  onFile(path: string, listener: (content: Buffer | undefined) => void): void;
  /** Sends one line to the runtime API of the newest worker, and returns its answer. @throws Error if no worker answers */
  command(line: string): Promise<string>;
}

/** The sockets, records and files of the pod, for plugins of the agent. */
export const POD: ServiceKey<PodService> = serviceKey('pod');

/** Infers the type of the options. Use the result as the default export of a plugin of the agent. */
export function defineAgentPlugin<S extends z.ZodType>(
  definition: PluginDefinition<S, AgentHooks>,
): PluginDefinition<S, AgentHooks> {
  return definition;
}
