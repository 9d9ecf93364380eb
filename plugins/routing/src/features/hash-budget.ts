import { compareText, NONE } from '@haptic/collections';
import { describeRef, type ObjectRef } from '@haptic/core/contract';
import type { MapEntry } from '../model/map-entry.ts';
import type { RouteWarning } from '../service.ts';

/** `settings.features.passwordHashes`: how many bcrypt hashes of cost 10 the userlist may have. */
export interface HashBudget {
  readonly namespace: number;
  readonly total: number;
  /** False if the operator's copy of the Lua code can only use the userlist. */
  readonly luaChecksBcrypt: boolean;
}

export interface BudgetedHashes {
  /** Sorted, because these become lines of haproxy.cfg, where a change of order would cause a reload. */
  readonly userlist: readonly MapEntry[];
  /** Entries of `features-users.map`: the cost of each bcrypt hash in the userlist, and the hash itself for the others. */
  readonly entries: readonly MapEntry[];
  readonly warnings: readonly RouteWarning[];
}

/** A hash, with the work for it and for those of its namespace that come before it. */
interface Ranked {
  readonly entry: MapEntry;
  readonly sum: number;
}

const isBcrypt = (hash: string): boolean => hash.startsWith('$2');
const costOf = (hash: string): string => hash.slice(4, 6);
/** DES is fast, but HAProxy compares each user of a list with all others. */
const workOf = (hash: string): number => (isBcrypt(hash) ? 2 ** (Number(costOf(hash)) - 10) : 1 / 256);

/** The hashes of one namespace in the order of their need for the userlist: DES, which Lua cannot check, then the slowest. */
export function rankedHashes(entries: readonly MapEntry[]): readonly Ranked[] {
  const need = ({ value }: MapEntry): number => (isBcrypt(value) ? Number(costOf(value)) : 100);
  let sum = 0;
  return [...new Map(entries.map((entry) => [entry.key, entry])).values()]
    .sort((a, b) => need(b) - need(a) || compareText(a.key, b.key))
    .map((entry) => ({ entry, sum: (sum += workOf(entry.value)) }));
}

/**
 * Chooses the hashes of the userlist, which HAProxy computes in every check and reload. Namespaces take turns, so one with few hashes
 * keeps them whatever the others have. Ages do not count: the same hashes give the same list, and so cause no reload.
 */
export function withinHashBudget(ranked: readonly Ranked[], budget: HashBudget): BudgetedHashes {
  if (ranked.length === 0) return { userlist: NONE, entries: NONE, warnings: NONE };
  const listed = new Map<string, MapEntry>();
  // DES has a total of its own, so that bcrypt hashes of others cannot lock its users out.
  const totals = { bcrypt: 0, des: 0 };
  for (const { entry, sum } of ranked.toSorted((a, b) => a.sum - b.sum || byKey(a.entry, b.entry))) {
    const kind = isBcrypt(entry.value) ? 'bcrypt' : 'des';
    if (listed.has(entry.key) || sum > budget.namespace || totals[kind] + workOf(entry.value) > budget.total)
      continue;
    listed.set(entry.key, entry);
    totals[kind] += workOf(entry.value);
  }
  const all = ranked.map(({ entry }) => entry);
  const entries = all
    .filter(({ value }) => isBcrypt(value))
    .map(({ key, value, objects }) => ({
      key: `@${key}`,
      value: listed.has(key) ? costOf(value) : value,
      objects,
    }));
  const left = Map.groupBy(
    all.filter(({ key }) => !listed.has(key)),
    ({ objects }) => describeRef(objects[0]!),
  );
  return {
    userlist: [...listed.values()].sort(byKey),
    entries: [...new Map(entries.map((entry) => [entry.key, Object.freeze(entry)])).values()],
    warnings: [...left.values()].map((own) => beyondBudget(own[0]!.objects[0]!, own, budget)),
  };
}

function byKey(a: MapEntry, b: MapEntry): number {
  return compareText(a.key, b.key);
}

function beyondBudget(object: ObjectRef, hashes: readonly MapEntry[], budget: HashBudget): RouteWarning {
  const works = budget.luaChecksBcrypt && hashes.every(({ value }) => isBcrypt(value));
  const effect = works ? 'the first request of such a user takes seconds' : 'such users may be refused';
  const message =
    `${hashes.length} of its password hashes exceed settings.features.passwordHashes, so ${effect}; ` +
    'hashes of "openssl passwd -6" or of a lower bcrypt cost avoid that';
  return { object, reason: 'PasswordHashesBeyondBudget', message };
}
