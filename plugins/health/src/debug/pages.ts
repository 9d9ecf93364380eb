import { Session } from 'node:inspector/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { getHeapSnapshot } from 'node:v8';
import type { FastifyInstance } from 'fastify';
import { didYouMean, type ControllerAccess, type Pod, type StoreView } from '@haptic/core/contract';
import { loopbackOnly } from '../loopback-only.ts';
import { shownFiles, shownObject, shownPlan, shownPod } from './redact.ts';

export interface DebugOptions {
  readonly controller: ControllerAccess;
  readonly fleet: () => readonly Pod[];
  /** Adds heap snapshots and CPU profiles. */
  readonly memory: boolean;
}

const PAGES: Readonly<Record<string, string>> = {
  config: 'the configuration that serves, merged',
  plan: 'the last plan that every validator passed',
  files: 'the files of that plan',
  events: 'the Events of that plan',
  resources: 'watched resources: counts, or the objects of ?watch=NAME',
  baselines: 'the plan of every pod',
  quarantine: 'objects that are refused, and what is served in their place',
  gate: 'whether renders are deployed before HAProxy has checked them',
};

/** The pages below `/debug/`: only for this machine, and without secrets. */
export function addDebugPages(server: FastifyInstance, { controller, fleet, memory }: DebugOptions): void {
  void server.register(
    async (debug) => {
      debug.addHook('onRequest', loopbackOnly);
      debug.get('/', () => PAGES);
      debug.get('/config', () => controller.status().config ?? null);
      debug.get('/plan', () => mapped(controller.status().plan, shownPlan));
      debug.get('/files', () => mapped(controller.status().plan, shownFiles));
      debug.get('/events', () => controller.status().plan?.events ?? []);
      debug.get('/resources', async (request, reply) => {
        const { watch } = request.query as { readonly watch?: string };
        const view = controller.status().input?.view;
        if (view === undefined) return null;
        if (watch === undefined) return counts(view);
        if (view.watches.includes(watch)) return view.watch(watch).list().map(shownObject);
        const error = `nothing is watched under the name "${watch}"${didYouMean(watch, view.watches)}`;
        return reply.code(404).send({ error });
      });
      debug.get('/baselines', () => fleet().map(shownPod));
      debug.get('/quarantine', () => controller.status().quarantine ?? []);
      debug.get('/gate', () => controller.status().gate ?? null);
      if (memory) addMemoryPages(debug);
      debug.all('/*', (request, reply) => {
        const page = request.url.replace(/^\/debug\//, '').replace(/\?.*$/s, '');
        const error = `no such page: ${request.url}${didYouMean(page, Object.keys(PAGES))}; /debug/ lists what there is`;
        return reply.code(404).send({ error });
      });
    },
    { prefix: '/debug' },
  );
}

function mapped<T>(value: T | undefined, show: (value: T) => object): object | null {
  return value === undefined ? null : show(value);
}

function counts(view: StoreView): object {
  const entries = view.watches.map((name) => {
    const watch = view.watch(name);
    return [name, { served: watch.served, objects: watch.list().length }] as const;
  });
  return { revision: view.revision, watches: Object.fromEntries(entries) };
}

const LONGEST_PROFILE_S = 60;
const DEFAULT_PROFILE_S = 5;

/** `/debug/heap` and `/debug/profile?seconds=5`, in the formats of Chrome's developer tools. */
function addMemoryPages(debug: FastifyInstance): void {
  debug.get('/heap', (_request, reply) =>
    reply
      .header('content-disposition', 'attachment; filename="haptic.heapsnapshot"')
      .type('application/json')
      .send(getHeapSnapshot()),
  );
  debug.get('/profile', async (request, reply) => {
    const asked = Number((request.query as { readonly seconds?: string }).seconds ?? DEFAULT_PROFILE_S);
    if (!(asked > 0 && asked <= LONGEST_PROFILE_S)) {
      return reply.code(422).send({ error: `seconds: expected a number up to ${LONGEST_PROFILE_S}` });
    }
    return reply
      .header('content-disposition', 'attachment; filename="haptic.cpuprofile"')
      .send(await profile(asked * 1_000));
  });
}

async function profile(ms: number): Promise<object> {
  const session = new Session();
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.start');
    await sleep(ms);
    const { profile: recorded } = await session.post('Profiler.stop');
    return recorded;
  } finally {
    session.disconnect();
  }
}
