import { isDeepStrictEqual } from 'node:util';
import {
  type Clock,
  type ConfigVersion,
  type Outcome,
  type Pod,
  type Rendered,
  redactText,
  type FileEntry,
  type Section,
  mainSections,
} from '@haptic/core/contract';
import { inSlices } from '@haptic/core/tools';
import { applyObject, FIELD_MANAGER, getObject, haproxyCfgResource, type KubeApi } from '@haptic/kube';
import { installationLabel, MANAGED_BY, ownerReference } from '../names.ts';
import { onlyOver, canOwn, isBeingDeleted, isOwnedBy } from '../writing/owner.ts';
import { Later } from '../writing/later.ts';
import type { Pass } from '../writing/writer.ts';
import { writeStatus } from '../writing/write-status.ts';
import { conditionsOf, timed, timestamp, type LiveCondition } from '../conditions/merge-conditions.ts';
import type { DeclaredCondition } from '../conditions/declared-conditions.ts';
import { shorten } from '../shorten.ts';
import { type HAProxyCfgStatus, MOST_LINES, type HAProxyCfgSpec } from './schema.ts';

export interface DesiredCfg {
  readonly rendered: Rendered;
  readonly config: ConfigVersion;
  readonly content: boolean;
  /** Shortest time between two writes. Milliseconds. */
  readonly interval: number;
}

export interface HAProxyCfgOptions {
  readonly api: KubeApi;
  readonly pods: () => readonly Pod[];
  readonly clock: Clock;
}

/** How long the first write waits for the first deployment. Milliseconds. */
export const DEPLOYMENT_WAIT_MS = 3_000;

/** Writes the HAProxyCfg object, named after the config, which shows the last deployed render and each pod's state. */
export class HAProxyCfg {
  readonly #options: HAProxyCfgOptions;
  readonly #outcomes = new Map<string, { readonly outcome: Outcome; readonly uid: string | undefined }>();
  readonly #firstDeployment = new AbortController();

  constructor(parts: HAProxyCfgOptions) {
    this.#options = parts;
  }

  applied(outcomes: readonly Outcome[]): void {
    this.#firstDeployment.abort();
    const uids = new Map(this.#options.pods().map(({ name, uid }) => [name, uid]));
    for (const outcome of outcomes) this.#outcomes.set(outcome.pod, { outcome, uid: uids.get(outcome.pod) });
  }

  /** Leaves the spec unwritten while the config, which owns the object, is gone or replaced: the garbage collector would delete it. */
  async write({ rendered, config, content }: DesiredCfg, { signal }: Pick<Pass, 'signal'>): Promise<void> {
    const { api, pods, clock } = this.#options;
    await this.#awaitFirstDeployment(rendered, signal);
    const { namespace, name } = config;
    const key = { resource: haproxyCfgResource, namespace, name };
    let live = await getObject(api, key, { signal });
    const spec = await specOf(rendered, content);
    if (live === undefined || !isOwnedBy(live, config) || !isDeepStrictEqual(live['spec'], spec)) {
      if (!(await canOwn(api, config, signal))) return;
      if (live !== undefined && isBeingDeleted(live)) throw new Later('the former one is being deleted');
      const metadata = {
        labels: { [MANAGED_BY]: installationLabel(config) },
        ownerReferences: [ownerReference(config)],
        ...onlyOver(live),
      };
      // Forcing field ownership is safe, because no other controller writes this kind.
      const options = { fieldManager: FIELD_MANAGER, force: true, signal };
      live = await applyObject(api, key, { metadata, spec }, options);
    }
    const current = pods();
    const outcomes = this.#outcomesOf(current);
    const status = statusOf(rendered.plan.id, current, outcomes, conditionsOf(live), clock.wall());
    if (isDeepStrictEqual(live['status'], status)) return;
    if (!(await writeStatus(api, key, live, status, signal)))
      throw new Later('it was deleted meanwhile and is created again');
  }

  /**
   * Waits a limited time for the first deployment. An earlier write would compete with it, and would show the pods as outdated until the
   * next write, `publish.interval` later.
   */
  async #awaitFirstDeployment({ plan }: Rendered, signal: AbortSignal): Promise<void> {
    const { pods, clock } = this.#options;
    const ended = this.#firstDeployment;
    if (!ended.signal.aborted && pods().some(({ applied }) => applied !== plan.id))
      await clock.sleep(DEPLOYMENT_WAIT_MS, AbortSignal.any([signal, ended.signal])).catch(() => undefined);
    ended.abort();
  }

  /** Drops the outcomes of deleted pods. A new pod of the same name has another uid. */
  #outcomesOf(pods: readonly Pod[]): ReadonlyMap<string, Outcome> {
    const current = new Map(pods.map(({ name, uid }) => [name, { uid }]));
    for (const [name, { uid }] of this.#outcomes) {
      const pod = current.get(name);
      if (pod === undefined || pod.uid !== uid) this.#outcomes.delete(name);
    }
    return new Map(this.#outcomes.entries().map(([name, { outcome }]) => [name, outcome]));
  }
}

const MOST_PODS = 200;
const MOST_REASONS = 10;
/** Maximum length, in characters, of each reason listed for a pod's deployment outcome. */
const LONGEST_REASON = 200;
const LONGEST_ERROR = 500;
const TYPE = 'Applied';

type PodLine = NonNullable<HAProxyCfgStatus['pods']>[number];

function statusOf(
  planId: string,
  pods: readonly Pod[],
  outcomes: ReadonlyMap<string, Outcome>,
  lastConditions: readonly LiveCondition[],
  wall: number,
): HAProxyCfgStatus {
  const sorted = pods.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const last = lastConditions.find(({ type }) => type === TYPE);
  return {
    pods: sorted.slice(0, MOST_PODS).map((pod) => podLine(pod, outcomes.get(pod.name))),
    conditions: [timed(conditionOf(planId, sorted), last, timestamp(wall))],
  };
}

/** Texts from a pod are untrusted, so their length is bounded. */
function podLine({ name, uid, applied, baseline }: Pod, outcome: Outcome | undefined): PodLine {
  const reasons =
    outcome?.reasons.slice(0, MOST_REASONS).map((reason) => shorten(reason, LONGEST_REASON)) ?? [];
  return {
    name,
    ...(uid !== undefined && { uid }),
    ...(applied !== undefined && { applied }),
    ...(baseline !== undefined && { running: baseline.id }),
    ...(outcome !== undefined && { mode: outcome.result }),
    ...(reasons.length > 0 && { reasons }),
    ...(outcome?.message !== undefined && { error: shorten(redactText(outcome.message), LONGEST_ERROR) }),
  };
}

function conditionOf(planId: string, pods: readonly Pod[]): DeclaredCondition {
  const late = pods.filter(({ applied }) => applied !== planId).map(({ name }) => name);
  const status = pods.length > 0 && late.length === 0 ? 'True' : 'False';
  const reason = pods.length === 0 ? 'NoPods' : late.length === 0 ? 'AllPods' : 'PodsBehind';
  const some = late.slice(0, MOST_REASONS).join(', ');
  const message =
    pods.length === 0
      ? 'there are no HAProxy pods'
      : `${pods.length - late.length} of ${pods.length} pods have the plan${late.length === 0 ? '' : `, not ${some}`}`;
  return { type: TYPE, status, reason, message };
}

/** Byte limits, far below etcd's, for a HAProxyCfg's lists of files and sections, and (`CONTENT_BYTES`) for its file contents. */
const LISTING_BYTES = 192 * 1024;
const CONTENT_BYTES = 512 * 1024;

/** Kinds of files that always count as secret, because they may hold private keys. */
const KEY_KINDS: ReadonlySet<FileEntry['kind']> = new Set(['certificate']);

async function specOf(rendered: Rendered, content: boolean): Promise<HAProxyCfgSpec> {
  const { plan } = rendered;
  const listing = new Budget(LISTING_BYTES);
  const files = await listing.take(plan.files, (file) => fileLine(file, plan.sections));
  const sections = await listing.take(plan.sections, sectionLine);
  const texts = content ? textsOf(rendered) : [];
  const shown = await new Budget(CONTENT_BYTES).take(texts, (text) => text);
  return {
    planId: plan.id,
    releaseId: plan.releaseId,
    sections,
    files,
    omitted: {
      sections: plan.sections.length - sections.length,
      files: plan.files.length - files.length,
      content: texts.length - shown.length,
    },
    ...(content && { content: shown }),
  };
}

/** Takes entries in their order until the size limit is reached. */
class Budget {
  #left: number;

  constructor(bytes: number) {
    this.#left = bytes;
  }

  async take<T, Line>(items: readonly T[], lineOf: (item: T) => Line): Promise<Line[]> {
    const taken: Line[] = [];
    await inSlices(items, (item) => {
      if (taken.length === MOST_LINES) return;
      const line = lineOf(item);
      const size = Buffer.byteLength(JSON.stringify(line)) + 1;
      if (size > this.#left) return;
      this.#left -= size;
      taken.push(line);
    });
    return taken;
  }
}

/** Describes a section. A secret one has neither a name nor a digest, since a short secret could be guessed from them. */
function sectionLine({ kind, name, digest, secret = false }: Section): HAProxyCfgSpec['sections'][number] {
  return secret ? { kind, secret } : { kind, name, digest };
}

function isSecret({ kind, secret = false }: FileEntry): boolean {
  return secret || KEY_KINDS.has(kind);
}

function fileLine(file: FileEntry, sections: readonly Section[]): HAProxyCfgSpec['files'][number] {
  const { path, kind, size, digest } = file;
  if (isSecret(file)) return { path, kind, secret: true };
  const hides = kind === 'config' && sections.some(({ secret = false }) => secret);
  return hides ? { path, kind, size } : { path, kind, size, digest };
}

function textsOf(rendered: Rendered): readonly { readonly path: string; readonly text: string }[] {
  return rendered.plan.files
    .filter((file) => !isSecret(file))
    .map(({ path, kind }) => ({
      path,
      text: kind === 'config' ? withoutSecrets(rendered) : decode(rendered.files.read(path)),
    }));
}

/** The main configuration without its secret sections. */
function withoutSecrets(rendered: Rendered): string {
  return [...mainSections(rendered)]
    .map(({ section, bytes }) => (section.secret === true ? `# a secret ${section.kind}\n` : decode(bytes)))
    .join('');
}

function decode(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
