import { Bug, type Profile } from '@haptic/core/contract';
import { frozenRecord } from '@haptic/core/tools';
import type { Changes, ChunkedList } from '@haptic/collections';
import {
  isBackend,
  sectionOf,
  type BuiltBackend,
  type BuiltProfile,
  type BuiltSection,
} from './backend-section.ts';

export type BuiltProfiles = ReadonlyMap<string, BuiltProfile>;

/** The first backend of each `defaults` profile, by the profile's name and in the order of the file. */
export type FirstUsers = ReadonlyMap<string, BuiltBackend>;

function firstUsersIn(built: readonly (BuiltSection | undefined)[]): FirstUsers {
  const users = new Map<string, BuiltBackend>();
  for (const backend of built) {
    if (!isBackend(backend) || backend.profile === undefined) continue;
    const { name, digest } = backend.profile;
    const first = users.get(name);
    if (first === undefined) users.set(name, backend);
    else if (first.profile!.digest !== digest) throw new Bug(`two profiles are named ${name}`);
  }
  return users;
}

/** Finds the first backend that uses each profile. Scans all backends only if a first user was removed, or an added backend may be one. */
export function firstUsers(
  built: ChunkedList<BuiltSection | undefined>,
  { removed, added }: Changes<BuiltBackend>,
  known: FirstUsers,
): FirstUsers {
  const wasFirst = (backend: BuiltBackend): boolean => known.get(backend.record.profile) === backend;
  const isFirst = (backend: BuiltBackend): boolean => {
    const first = known.get(backend.record.profile);
    return (
      first?.profile!.digest !== backend.profile!.digest || built.indexOf(backend) <= built.indexOf(first)
    );
  };
  return removed.some(wasFirst) || firstUsersIn(added).values().some(isFirst)
    ? firstUsersIn(built.toArray())
    : known;
}

/** Caches each `defaults` profile by the first backend that uses it, so that its section keeps its identity across renders. */
const byFirstUser = new WeakMap<BuiltBackend, BuiltProfile>();

function profileOf(user: BuiltBackend): BuiltProfile {
  const { piece } = user;
  const shared = user.profile!;
  if (!byFirstUser.has(user))
    byFirstUser.set(user, {
      section: sectionOf('profile', shared.name, shared, piece),
      text: shared.text,
      base: piece.from,
    });
  return byFirstUser.get(user)!;
}

/** Used `defaults` profiles in order of first use, followed by unused ones. */
export function profilesOf(users: FirstUsers, retained: readonly BuiltProfile[]): BuiltProfiles {
  const profiles = new Map<string, BuiltProfile>();
  for (const [name, user] of users) profiles.set(name, profileOf(user));
  for (const profile of retained) {
    if (!profiles.has(profile.section.name)) profiles.set(profile.section.name, profile);
  }
  return profiles;
}

export function profileRecords(profiles: BuiltProfiles): Readonly<Record<string, Profile>> {
  return frozenRecord(
    [...profiles].map(([name, { section, base }]) => [name, Object.freeze({ digest: section.digest, base })]),
  );
}
