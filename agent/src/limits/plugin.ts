import { isDeepStrictEqual } from 'node:util';
import { API_VERSION, type PluginDefinition } from '@haptic/core/contract';
import { z } from 'zod';
import type { AgentHooks } from '../hooks.ts';
import { POD } from '../plugins/contract.ts';
import { BucketTable } from './bucket-table.ts';
import { count } from './count.ts';
import { KEYS, KEYS_DROPPED, MISSED_CHECKS, SHARED_CHECKS } from './definitions.ts';
import { questionOf } from './question.ts';
import { httpServer, lineServer, type Answer } from './servers.ts';
import { Store } from './store.ts';

const options = z.strictObject({});

/** The library "features-access" renders this file from the settings. */
const SETTINGS_FILE = 'files/limits.json';
const settingsSchema = z
  .object({
    keys: z.number().min(1),
    store: z.object({
      url: z.string(),
      prefix: z.string(),
      timeout: z.number(),
      keysPerNamespace: z.number(),
    }),
  })
  .partial();

const SWEEP_EVERY_MS = 10_000;

/** Counts the limits that are shared or have a key. HAProxy counts the others. */
const limits: PluginDefinition<typeof options, AgentHooks> = {
  name: 'own-limits',
  apiVersion: API_VERSION,
  options,
  async setup({ name, use, log, meter, onDispose }) {
    const table = new BucketTable(
      () => performance.now(),
      () => meter.count(KEYS_DROPPED, { place: 'pod' }),
    );
    let store: Store | undefined;
    let storeSettings: unknown;
    use(POD).onFile(SETTINGS_FILE, (content) => {
      const { keys = table.capacity, store: wanted } = settingsSchema.parse(
        JSON.parse(content?.toString() ?? '{}'),
      );
      table.capacity = keys;
      if (isDeepStrictEqual(wanted, storeSettings)) return;
      storeSettings = wanted;
      store?.close();
      const secret = process.env['HAPTIC_LIMIT_STORE_SECRET'];
      store = wanted?.url ? new Store({ ...wanted, secret, log, meter }) : undefined;
      if (store) for (const counted of ['store', 'pod']) meter.count(SHARED_CHECKS, { counted }, 0);
    });

    let sweeper: NodeJS.Timeout | undefined;
    const sweep = (): void => {
      table.sweep();
      meter.gauge(KEYS, table.size);
    };
    onDispose(() => {
      clearInterval(sweeper);
      store?.close();
    });

    const answer: Answer = async (text, missed) => {
      const question = questionOf(text);
      if (question === undefined) return '';
      if (missed > 0 || !sweeper) meter.count(MISSED_CHECKS, {}, missed);
      sweeper ??= setInterval(sweep, SWEEP_EVERY_MS);
      try {
        return (await count(question, { table, store, meter })).join(' ');
      } catch (error) {
        log.error({ err: error }, 'cannot count a request');
        return '';
      }
    };
    try {
      await use(POD).listen(name, httpServer(answer));
      await use(POD).listen('own-counts', lineServer(answer));
    } catch (error) {
      log.warn({ err: error }, 'HAProxy counts all limits of this pod by itself');
    }
  },
};
export default limits;
