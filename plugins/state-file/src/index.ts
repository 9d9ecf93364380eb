import { join } from 'node:path';
import { definePlugin, KEPT_FOLDER, STATE_STORE } from '@haptic/core/contract';
import { z } from 'zod';
import { FileStateStore } from './file-state-store.ts';

/** Stores the controller's state as files. Without a folder it stores nothing, and a restart forgets the state. */
export default definePlugin({
  name: 'state-file',
  apiVersion: 1,
  options: z.strictObject({
    /** The state folder; each controller needs its own. Default: `controller` in the `KEPT_FOLDER`, if a plugin provides one. */
    folder: z.string().startsWith('/', 'expected an absolute path').optional(),
  }),
  setup({ provide, tryUse, health, onDispose }, { folder }) {
    const kept = tryUse(KEPT_FOLDER);
    const chosen = folder ?? (kept === undefined ? undefined : join(kept, 'controller'));
    if (chosen === undefined) return;
    const store = new FileStateStore(chosen);
    provide(STATE_STORE, store);
    health('state', () => store.problem);
    onDispose(() => store.idle());
  },
});
