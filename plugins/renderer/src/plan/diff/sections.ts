import { backendOf, type Backend, type RenderPlan, type Section } from '@haptic/core/contract';
import { changesIn, splices, type Equality } from '@haptic/collections';
import { listOf } from '../lazy-arrays.ts';
import { followsFiles } from '../retained-profiles.ts';
import { changeOf, type Change } from './changes.ts';
import { compareServers, runtimeServer } from './servers.ts';
import type { Steps } from './steps.ts';

const SECTIONS: Equality<Section> = {
  keyOf: ({ digest }) => digest,
  same: (a, b) => a.kind === b.kind && (a.kind === 'stamp' || (a.digest === b.digest && a.name === b.name)),
};

/** Indexes sections by name and occurrence, because templates may give several sections the same name. */
function byName(sections: readonly Section[], kind: Section['kind']): ReadonlyMap<string, Section> {
  const found = new Map<string, Section>();
  for (const section of sections) {
    if (section.kind !== kind || followsFiles(section)) continue;
    let key = section.name;
    while (found.has(key)) key += '\0';
    found.set(key, section);
  }
  return found;
}

function compare(
  next: ReadonlyMap<string, Section>,
  before: ReadonlyMap<string, Section>,
  report: (change: Change, name: string) => void,
): void {
  for (const [key, section] of next) {
    const old = before.get(key);
    if (old?.digest !== section.digest) report(changeOf(section, old), section.name);
  }
  for (const [key, { name }] of before) if (!next.has(key)) report('removed', name);
}

function sameOrder(next: ReadonlyMap<string, Section>, before: ReadonlyMap<string, Section>): boolean {
  const names = [...before.keys()];
  return [...next.keys()].every((name, index) => name === names[index]);
}

/** Compares the sections of both plans, except the `stamp` section, which is only a digest of the others. */
export function compareSections(next: RenderPlan, before: RenderPlan, worker: Worker): void {
  const { steps, isLoaded } = worker;
  const changes = changesIn(splices(listOf(before, 'sections'), listOf(next, 'sections'), SECTIONS));
  const of = (kind: Section['kind'], lists = changes) =>
    [byName(lists.added, kind), byName(lists.removed, kind)] as const;
  const isCoreTouched = of('core').some(({ size }) => size > 0);
  const cores = of('core', isCoreTouched ? { removed: before.sections, added: next.sections } : changes);
  compare(...cores, (change, name) => steps.reload(`core_${change}:${name}`));
  // The order of template-written sections matters; that of generated `defaults` sections and backends does not.
  if (cores[0].size === cores[1].size && !sameOrder(...cores)) steps.reload('layout_changed');
  compare(...of('profile'), (change, name) => {
    if (change === 'removed') steps.note(`profile_removed:${name}`);
    else if (change === 'added' && isLoaded(name)) steps.note(`profile_added:${name}`);
    else steps.reload(change === 'added' ? `profile_new:${name}` : `profile_changed:${name}`);
  });
  compare(...of('backend'), (_, name) =>
    compareBackend(name, backendOf(next, name), backendOf(before, name), worker),
  );
}

/** The collected operations and reload reasons for a pod, and the `defaults` sections that its HAProxy worker has loaded. */
interface Worker {
  readonly steps: Steps;
  readonly isLoaded: (profile: string) => boolean;
}

function added(name: string, backend: Backend, { steps, isLoaded }: Worker): void {
  const { profile, mode, guid, servers, shape } = backend;
  const reason = `backend_added:${name}`;
  if (shape === 'static' || !steps.supports('backend.add')) return steps.reload(reason);
  if (!isLoaded(profile)) return steps.reload(`profile_new:${profile}`);
  const op = { op: 'backend.add', name, profile, mode, guid, servers: servers.map(runtimeServer) } as const;
  steps.run('backends', reason, op);
}

function removed(name: string, { shape, servers, spareFor }: Backend, { steps }: Worker): void {
  const reason = `backend_removed:${name}`;
  // An unused spare (an empty placeholder backend) gets no traffic, so it may stay in the worker until the next reload.
  if (spareFor === '') return steps.note(reason);
  if (shape === 'static' || !steps.supports('backend.del')) return steps.reload(reason);
  steps.run('backends-gone', reason, {
    op: 'backend.del',
    name,
    servers: servers.map((server) => server.name),
  });
}

/** Whether the backend is unchanged, apart from its servers. */
function isKept(next: Backend, before: Backend): boolean {
  const { profile, mode, guid, shape, directives } = next;
  return (
    profile === before.profile &&
    mode === before.mode &&
    guid === before.guid &&
    shape === before.shape &&
    directives === before.directives
  );
}

/** Whether a pre-declared spare backend was reassigned directly from one backend to another. */
function isHandedOver({ spareFor: next = '' }: Backend, { spareFor: before = '' }: Backend): boolean {
  return next !== before && next !== '' && before !== '';
}

function compareBackend(
  name: string,
  next: Backend | undefined,
  before: Backend | undefined,
  worker: Worker,
): void {
  if (next === undefined) return before && removed(name, before, worker);
  if (before === undefined) return added(name, next, worker);
  // Reassigning a spare backend at run time would briefly send each backend's requests to the other's servers.
  if (isHandedOver(next, before)) {
    return worker.steps.reload(`spare_reused:${name}`);
  }
  const kept = isKept(next, before);
  // Replacing a backend needs a reload: its name stays taken until the old backend's connections have ended.
  if (!kept) worker.steps.reload(`backend_changed:${name}`);
  compareServers(next, before, { steps: worker.steps, backend: name, kept });
}
