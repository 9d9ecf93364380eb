import { join } from 'node:path';
import { z } from 'zod';
import { API_VERSION, type PluginDefinition } from '@haptic/core/contract';
import type { AgentHooks } from '../hooks.ts';
import { UdpForwarder } from './forwarder.ts';
import { PORTS_FILE } from './ports.ts';

const options = z.strictObject({ baseDir: z.string().min(1) });

/** Forwards the UDP ports that the applied files list, since HAProxy cannot proxy UDP. */
const udp: PluginDefinition<typeof options, AgentHooks> = {
  name: 'udp',
  apiVersion: API_VERSION,
  options,
  async setup(context, { baseDir }) {
    const forwarder = new UdpForwarder(join(baseDir, 'current', PORTS_FILE), context.log);
    context.onDispose(() => forwarder.close());
    context.hooks.applied.tap(context.name, () => void forwarder.update());
    await forwarder.update();
  },
};
export default udp;
