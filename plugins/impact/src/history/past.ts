import {
  describeRef,
  OBJECT_FILES,
  PREVIEWS,
  Refused,
  RENDERER,
  type MergedConfig,
  type ObjectFiles,
  type PluginContext,
  type Proposal,
} from '@haptic/core/contract';
import { servedOf, type PastChange, type PastState } from '@haptic/inspect';
import { outcomeOf, type HttpRequest, type Outcome, Served } from '@haptic/inspect/why';
import { coveringKeys } from '@haptic/routing';
import { withoutFollowers, type FormerConfig, type LoggedChange, type ObjectChange } from './change-log.ts';
import { manifestOf } from './manifest.ts';
import type { Recorded } from './recorder.ts';

/** The search for a change renders at most this many states in each direction. */
const MOST_RENDERS = 30;
const MOST_OBJECTS = 5;

/** The state at a time, rendered again from the newest objects with the later changes undone. @throws Refused */
export async function pastAt(
  context: PluginContext,
  recorded: Recorded | undefined,
  at: number,
  signal: AbortSignal,
): Promise<PastState> {
  if (recorded === undefined) throw new Refused('this controller has no history: only the leader keeps one');
  if (at < recorded.log.since)
    throw new Refused(
      `the history begins at ${new Date(recorded.log.since).toISOString()}: it starts when a controller begins to lead, and the oldest changes give way to new ones`,
    );
  const states = new States(context, recorded, signal);
  const next = states.changes.findIndex((change) => change.at > at);
  const position = next < 0 ? states.changes.length : next;
  const served = await states.before(position);
  return { served, changesOf: (request) => states.around(position, served, request) };
}

class States {
  readonly changes: readonly LoggedChange[];
  readonly #context: PluginContext;
  readonly #last: Recorded['last'];
  readonly #signal: AbortSignal;
  readonly #configs = new Map<FormerConfig, MergedConfig>();

  constructor(context: PluginContext, { log, last }: Recorded, signal: AbortSignal) {
    this.changes = [...log.changes];
    [this.#context, this.#last, this.#signal] = [context, last, signal];
  }

  /** The render before the change with this index. */
  async before(index: number): Promise<Served> {
    const later = this.changes.slice(index);
    if (later.length === 0) return servedOf(this.#context, this.#last);
    const { input } = this.#last;
    const former = later.find((change) => change.former)?.former;
    const earliest = new Map(
      later
        .flatMap(({ objects }) => objects)
        .filter(({ watch }) => input.view.watches.includes(watch))
        .map((one) => [`${one.watch} ${one.namespace}/${one.name}`, one] as const)
        .toReversed(),
    );
    const undone = Array.from(earliest.values(), ({ watch, namespace, name, before }): Proposal =>
      before ? { watch, object: before } : { watch, delete: { namespace, name } },
    );
    const base = { ...input, config: former ? this.#prepared(former) : input.config };
    const past = servedOf(
      this.#context,
      await this.#context.use(PREVIEWS).render(base, undone, this.#signal),
    );
    const files = this.#context.tryUse(OBJECT_FILES);
    if (files === undefined) return past;
    // The files have the present text of these objects, so their lines would mislead.
    const changed = new Set(earliest.values().map(({ namespace, name }) => `${namespace}/${name}`));
    const locate: ObjectFiles['locate'] = (object, field) =>
      changed.has(`${object.namespace}/${object.name}`) ? undefined : files.locate(object, field);
    const { rendered, tables, ports } = past;
    return new Served({
      input: past.input,
      rendered,
      compiled: { tables, ports },
      files: { locate, problems: () => [] },
    });
  }

  /** The last change that gave a request the answer that it had at a position, and the first one that gave it another. */
  async around(position: number, served: Served, request: HttpRequest) {
    const then = outcomeOf(served, request);
    const keys = coveringKeys({
      kind: 'exact',
      name: request.host.toLowerCase().replace(/\.*(?::\d*)?$/, ''),
    });
    const touching = [...this.changes.keys()].filter((index) =>
      keys.some((key) => this.changes[index]!.hosts.has(key)),
    );
    const [earlier, later] = [
      touching.filter((index) => index < position).toReversed(),
      touching.filter((index) => index >= position),
    ];
    const search = async (indices: readonly number[], isLater: boolean): Promise<PastChange | undefined> => {
      for (const index of indices.slice(0, MOST_RENDERS)) {
        const other = outcomeIn(await this.before(isLater ? index + 1 : index), request);
        if (answerText(other) !== answerText(then))
          return describe(this.changes[index]!, isLater ? then : other, isLater ? other : then);
      }
      return undefined;
    };
    const [began, ended] = [await search(earlier, false), await search(later, true)];
    const isWhole =
      (began !== undefined || earlier.length <= MOST_RENDERS) &&
      (ended !== undefined || later.length <= MOST_RENDERS);
    return { began, ended, isWhole };
  }

  #prepared(former: FormerConfig): MergedConfig {
    const config = this.#configs.get(former) ?? Object.freeze({ ...former.config });
    this.#configs.set(former, config);
    this.#context.use(RENDERER).prepare(config, former.dropped);
    return config;
  }
}

/** A listener that the request names may not exist at another time. */
function outcomeIn(served: Served, request: HttpRequest): Outcome {
  const { listener: _, ...anywhere } = request;
  try {
    return outcomeOf(served, request);
  } catch (error) {
    if (error instanceof Refused) return outcomeOf(served, anywhere);
    throw error;
  }
}

function answerText({ endings, guards, isCertificateWrong }: Outcome): string {
  const answers = endings.map(({ percent, status, service, location, text }) => {
    const answer =
      status === undefined
        ? service
          ? `Service ${service}`
          : text
        : `${status}${location ? ` to ${location}` : ''}`;
    return percent < 100 ? `${answer} (${percent} %)` : answer;
  });
  return (
    answers.join(', ') +
    (guards.length > 0 ? `, guarded by ${guards.map(({ name }) => name).join(', ')}` : '') +
    (isCertificateWrong ? ', with a certificate for another name' : '')
  );
}

function describe({ at, former, ...change }: LoggedChange, before: Outcome, after: Outcome): PastChange {
  const objects = withoutFollowers(change.objects);
  const onWay = objects.filter((object) => [before, after].some((outcome) => isOnWay(object, outcome)));
  // Two watches may hold the same object.
  const named = [
    ...new Map((onWay.length > 0 || former ? onWay : objects).map((one) => [describeRef(one), one])).values(),
  ];
  return {
    at,
    before: answerText(before),
    after: answerText(after),
    isOfConfig: former !== undefined,
    objects: named.slice(0, MOST_OBJECTS).map((one) => ({
      object: describeRef(one),
      change: one.before === undefined ? 'created' : one.isDeleted ? 'deleted' : 'updated',
      manifest: one.before && manifestOf(one.before),
    })),
    more: Math.max(0, named.length - MOST_OBJECTS),
  };
}

function isOnWay(change: ObjectChange, { object, endings }: Outcome): boolean {
  if (object !== undefined && describeRef(object) === describeRef(change)) return true;
  const service =
    change.kind === 'Service' ? change.name : change.before?.metadata.labels?.['kubernetes.io/service-name'];
  return endings.some((ending) => ending.service?.startsWith(`${change.namespace}/${service}:`));
}
