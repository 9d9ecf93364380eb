import {
  ADMISSION_LIMITS,
  CONTROLLER,
  FLEET,
  VALIDATOR_BINARY,
  OBJECT_FILES,
  PREVIEWS,
  redactText,
  Refused,
  TERM,
  WORKERS,
  serviceKey,
  type PluginContext,
} from '@haptic/core/contract';
import { parsed, questions, serving } from './answers.ts';
import { API_PATH } from './client.ts';
import { diffWithPromises, type DiffReport } from './diff/diff.ts';
import { proposalsOf, proposedSchema } from './diff/proposals.ts';
import { PAST, PROMISE_PROBLEMS, TRAFFIC_IMPACT } from './extensions.ts';
import { page } from './page/page.ts';
import type { Records } from './records.ts';
import { servedOf } from './served.ts';
import type { Subject } from './subject.ts';

/** Handles one inspection request to a running controller: a JSON query or a web page. */
export async function serve(request: Request, context: PluginContext, records: Records): Promise<Response> {
  const url = new URL(request.url);
  const subject = subjectOf(context, records, request.signal);
  const name = url.pathname.slice(API_PATH.length);
  try {
    if (!url.pathname.startsWith(API_PATH)) return await page(subject, url);
    const asked = request.body === null ? {} : await request.json().catch(notJson);
    if (name === 'status') {
      return Response.json({
        isLeader: subject.live?.isLeader,
        watches: subject.served?.input.config.watchedResources ?? {},
      });
    }
    if (name === 'diff') return Response.json(await preview(context, subject, asked));
    if (!Object.hasOwn(questions, name)) return Response.json({ error: 'no such question' }, { status: 404 });
    return Response.json(await questions[name as keyof typeof questions](subject, asked as never));
  } catch (error) {
    if (request.signal.aborted) return Response.json({ error: 'the request was cancelled' }, { status: 503 });
    if (!(error instanceof Refused)) throw error;
    return Response.json({ error: redactText(error.message) }, { status: 422 });
  }
}

function notJson(): never {
  throw new Refused('expected a body of JSON');
}

/** The part of `KUBE` that this plugin needs. An import would load the client of Kubernetes. */
const CLUSTER = serviceKey<{ readonly namespace: string }>('kube');

function subjectOf(context: PluginContext, records: Records, signal: AbortSignal): Subject {
  records.catchUp();
  const { use, tryUse, clock } = context;
  const controller = use(CONTROLLER);
  const { input, rendered, ...status } = controller.status();
  return {
    ...status,
    served: input && rendered && servedOf(context, { input, rendered }),
    now: clock.wall(),
    signal,
    fileProblems: () => tryUse(OBJECT_FILES)?.problems() ?? [],
    live: {
      isLeader: tryUse(TERM)?.current().leader ?? true,
      namespace: tryUse(CLUSTER)?.namespace,
      pods: tryUse(FLEET)?.pods() ?? [],
      changes: records.history.changes,
      edits: records.log.edits,
      traffic: async () => await records.sampler?.fresh(),
      read: async (query, limit) => (await tryUse(WORKERS)?.read(query, limit)) ?? [],
      admission: tryUse(ADMISSION_LIMITS),
      checkMs: tryUse(VALIDATOR_BINARY)?.checkMs?.(),
      past: tryUse(PAST),
      promises: tryUse(PROMISE_PROBLEMS),
      health: () => controller.health(),
    },
  };
}

/** Previews proposed objects. Templates are not accepted, because they could print the Secrets that the controller watches. */
async function preview(context: PluginContext, subject: Subject, asked: unknown): Promise<DiffReport> {
  const { objects, text } = parsed(proposedSchema, asked);
  const previews = context.use(PREVIEWS);
  const { served, live, signal } = serving(subject);
  // Render before and after from the same snapshot, so that concurrent changes do not appear in the diff.
  const base = context.use(CONTROLLER).served() ?? served.input;
  const before = servedOf(context, await previews.render(base, [], signal));
  const after = servedOf(context, await previews.render(base, proposalsOf(objects, base.view), signal));
  const traffic = await context.tryUse(TRAFFIC_IMPACT)?.(before, after, signal);
  const report = await diffWithPromises(
    context,
    { before, after, previews, pods: live?.pods ?? [], text },
    signal,
  );
  return { ...report, ...(traffic && { traffic }) };
}
