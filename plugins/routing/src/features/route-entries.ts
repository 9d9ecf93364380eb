import type { MapEntry } from '../map-entry.ts';
import type { PreparedRoute } from '../prepared-route.ts';
import { userEntries } from './passwords.ts';
import { tlsFiles } from './tls-files.ts';

/** `features.map`, `features-users.map`, the userlist, and PEM files by name. Entries with equal keys are equal. */
export type FeatureEntries = Readonly<
  Record<'programs' | 'users' | 'userlist' | 'authorities' | 'certificates', readonly MapEntry[]>
>;

const none: FeatureEntries = { programs: [], users: [], userlist: [], authorities: [], certificates: [] };
const known = new WeakMap<object, FeatureEntries>();

/** What the features of a route add to the files. Routes that have nothing but the same program get the same object. */
export function featureEntries(route: PreparedRoute): FeatureEntries {
  const { features, backends } = route;
  if (features === undefined) return none;
  const only = features.compiled.length === 1 ? features.compiled[0] : undefined;
  const isShared =
    only !== undefined && !only.features.basicAuth && !backends.some(({ ref }) => ref.features?.tls);
  const key = isShared ? only : route;
  let entries = known.get(key);
  if (entries === undefined) {
    entries = entriesOf(route);
    known.set(key, entries);
  }
  return entries;
}

function entriesOf({ objects, id, features, backends }: PreparedRoute): FeatureEntries {
  const compiled = (features?.compiled ?? []).filter((one) => one !== undefined);
  const owned = (entry: Omit<MapEntry, 'objects'>): MapEntry => Object.freeze({ ...entry, objects });
  const lists = compiled.flatMap(({ features: { basicAuth } }) =>
    basicAuth ? userEntries(id, basicAuth.users) : [],
  );
  const files = backends.flatMap(({ ref }) => (ref.features?.tls ? tlsFiles(ref.features.tls) : []));
  return {
    programs: compiled.flatMap(({ program }) => program.entries).map((entry) => Object.freeze(entry)),
    users: lists.flatMap(({ users }) => users).map(owned),
    userlist: lists.flatMap(({ userlist }) => userlist).map(owned),
    authorities: files.flatMap(({ authorities }) => authorities).map(owned),
    certificates: files.flatMap(({ certificates }) => certificates).map(owned),
  };
}
