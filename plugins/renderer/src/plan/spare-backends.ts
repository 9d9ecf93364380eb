import {
  changesIn,
  keyOfRow,
  perObject,
  SortedTable,
  splices,
  type Equality,
  type Splice,
} from '@haptic/collections';
import {
  backendOf,
  RETAINED_PROFILE,
  type Backend,
  type PlanRows,
  type RenderPlan,
} from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import type { EntryDeclaration } from '../templates/output.ts';
import type { BuiltBackend, BuiltProfile, BuiltSection } from './backend-section.ts';
import { byteLength } from './text-facts.ts';
import { rowListOf } from './plan-of.ts';
import { profileUse } from './retained-profiles.ts';
import type { LaidOut, Layout } from './sections.ts';

/** The map from a backend's name to the pre-declared spare backend that stands in for it. */
export const SPARES_MAP = 'spares';

export interface SpareOptions {
  readonly count: number;
  /** The running plan, whose free spare backends can be assigned without a reload. */
  readonly current: RenderPlan | undefined;
}

/** Maps a backend's name to the name of the pre-declared spare backend that stands in for it. */
type Slots = ReadonlyMap<string, string>;

/** Caches backends that were renamed to a spare, so that their sections keep their identity across renders. */
const assignedBackends = new WeakMap<BuiltBackend, BuiltBackend>();

/** Renames a backend to the pre-declared spare backend that stands in for it. */
function writtenInSlot(built: BuiltBackend, name: string, spare: string): BuiltBackend {
  const known = assignedBackends.get(built);
  if (known?.section.name === spare) return known;
  const servers = built.text.slice(built.text.indexOf('\n', built.text.indexOf('\n') + 1) + 1);
  const text = headOf(spare, built.record.profile) + servers;
  const digest = sha256(text);
  const section = Object.freeze({ ...built.section, name: spare, digest, length: byteLength(text) });
  const record = Object.freeze({ ...built.record, guid: `be:${spare}`, spareFor: name, digest });
  const fresh = { ...built, section, text, record };
  assignedBackends.set(built, fresh);
  return fresh;
}

function headOf(spare: string, profile: string): string {
  return `backend ${spare} from ${profile}\n    guid be:${spare}\n`;
}

interface Spare extends BuiltSection {
  readonly record: Backend;
}

const emptyBackends = new WeakMap<BuiltProfile, Map<string, Spare>>();

function empty(profile: BuiltProfile, spare: string): Spare {
  let known = emptyBackends.get(profile);
  if (known === undefined) emptyBackends.set(profile, (known = new Map<string, Spare>()));
  const found = known.get(spare);
  if (found !== undefined) return found;
  const { name } = profile.section;
  const text = headOf(spare, name);
  const digest = sha256(text);
  const section = Object.freeze({
    kind: 'backend' as const,
    name: spare,
    digest,
    length: byteLength(text),
    provenance: RETAINED_PROFILE,
  });
  const record: Backend = Object.freeze({
    profile: name,
    mode: /^ {4}mode tcp$/m.test(profile.text) ? 'tcp' : 'http',
    guid: `be:${spare}`,
    shape: 'dynamic',
    spareFor: '',
    servers: Object.freeze([]),
    digest,
  });
  const fresh = { section, text, record };
  known.set(spare, fresh);
  return fresh;
}

/**
 * The assigned and free spare backends of the running `plan`. A spare that the plan being built releases does not count as free: it may
 * still have connections.
 */
function slotsOf(
  plan: RenderPlan,
  spares: ReadonlySet<string>,
): { readonly slots: Map<string, string>; readonly free: Set<string> } {
  const slots = new Map<string, string>();
  const free = new Set<string>();
  for (const spare of spares) {
    const record = backendOf(plan, spare);
    if (record?.spareFor === '') free.add(spare);
    else if (record?.spareFor !== undefined) slots.set(record.spareFor, spare);
  }
  return { slots, free };
}

type Row = PlanRows['backends'][number];

/** Compares backends to decide whether spare backends must be assigned. Servers are ignored: changing them needs no spare backend. */
const LOADED: Equality<Row> = {
  keyOf: keyOfRow,
  same: ([name, a], [other, b]) =>
    name === other && a.profile === b.profile && a.shape === b.shape && a.spareFor === b.spareFor,
};

const rowOf = perObject((spare: Spare): Row => [spare.section.name, spare.record]);

function namesOfSpares(profiles: Iterable<string>, count: number): ReadonlySet<string> {
  const names = new Set<string>();
  for (const profile of profiles) {
    for (let number = 1; number <= count; number++) names.add(`spare-${profile}-${number}`);
  }
  return names;
}

/**
 * Assigns new backends to pre-declared spare backends if that avoids a reload. If a reload is necessary anyway, no
 * spare is used, because the reload creates all backends under their own names.
 */
function findSlots(laidOut: LaidOut, { count, current }: SpareOptions): Slots {
  const { built, frame, profiles, backends } = laidOut;
  const none: Slots = new Map();
  if (current === undefined || profileUse(current).core !== frame.digest) return none;
  const spares = namesOfSpares(Object.keys(current.profiles), count);
  const { removed, added } = changesIn(splices(rowListOf(current, 'backends'), laidOut.rows, LOADED));
  if (added.length > spares.size || removed.some(([name]) => !spares.has(name) || backends.has(name)))
    return none;
  const before = slotsOf(current, spares);
  const free = [...before.free];
  const slots = new Map<string, string>();
  for (const index of added.map(([name]) => built.indexOf(backends.get(name))).sort((a, b) => a - b)) {
    const { piece, record } = built.at(index) as BuiltBackend;
    if (record.shape === 'static' || !profiles.has(record.profile)) return none;
    const prefix = `spare-${record.profile}-`;
    const old = before.slots.get(piece.name);
    const isKept = old?.startsWith(prefix) === true;
    const at = isKept ? -1 : free.findIndex((spare) => spare.startsWith(prefix));
    const slot = isKept ? old : free.splice(at, at === -1 ? 0 : 1)[0];
    if (slot === undefined) return none;
    slots.set(piece.name, slot);
  }
  return slots;
}

/**
 * Adds spare backends: empty ones that can later stand in for new backends without a reload. Also returns the map entries that lead
 * from a backend's name to its spare.
 */
export function assignSpareBackends(
  laidOut: LaidOut,
  options: SpareOptions,
): { readonly layout: Layout; readonly entries: readonly EntryDeclaration[] } {
  const { frame, profiles, backends } = laidOut;
  const slots = findSlots(laidOut, options);
  const taken = new Set([...slots.values(), ...frame.names]);
  const empties = [...profiles.values()].flatMap((profile) =>
    [...namesOfSpares([profile.section.name], options.count)]
      .filter((spare) => !taken.has(spare) && !backends.has(spare))
      .map((spare) => empty(profile, spare)),
  );
  const edits: Splice<BuiltSection>[] = [{ at: laidOut.sections.length, removed: [], added: empties }];
  const changes = { removed: [] as Row[], added: empties.map(rowOf) };
  const entries: EntryDeclaration[] = [];
  for (const [name, slot] of slots) {
    const backend = backends.get(name)!;
    const written = writtenInSlot(backend, name, slot);
    edits.push({ at: laidOut.sections.indexOf(backend), removed: [backend], added: [written] });
    changes.removed.push([name, backend.record]);
    changes.added.push(rowOf(written));
    entries.push({ map: SPARES_MAP, key: name, value: slot, provenance: backend.piece.provenance });
  }
  const sections = laidOut.sections.spliced(edits.sort((a, b) => a.at - b.at));
  return {
    layout: { sections, rows: new SortedTable<Row>(keyOfRow, laidOut.rows).with(changes).list },
    entries,
  };
}
