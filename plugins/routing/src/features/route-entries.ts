import { joined, NONE } from '@haptic/collections';
import type { MapEntry } from '../model/map-entry.ts';
import type { PreparedRoute } from '../match/prepared-route.ts';
import { userEntries } from './passwords.ts';
import { tlsFiles } from './tls-files.ts';

/** Credentials for templates: entries of `features-users.map`, of the userlist, and PEM files. A key always has the same value. */
export type CredentialEntries = Readonly<
  Record<'users' | 'userlist' | 'authorities' | 'certificates', readonly MapEntry[]>
>;

/** The entries of a route in `features.map`. */
export function programEntries({ features }: PreparedRoute): readonly MapEntry[] {
  return joined((features?.compiled ?? NONE).map((one) => one?.program.entries ?? NONE));
}

/** Whether a route has basic auth or TLS to its servers, and so may need passwords or certificates. Most routes have neither. */
export function mayHaveCredentials({ features, backends }: PreparedRoute): boolean {
  return (
    features?.compiled.some((one) => one && (one.features.basicAuth ?? one.secrets[0] ?? one.enforced[0])) ===
      true || backends.some(({ ref }) => ref.features?.tls)
  );
}

export function credentialEntries({
  objects,
  id,
  features,
  backends,
}: PreparedRoute): CredentialEntries | undefined {
  const parts: Partial<Record<keyof CredentialEntries, readonly Omit<MapEntry, 'objects'>[]>>[] = [];
  for (const one of (features?.compiled ?? NONE).filter((compiled) => compiled !== undefined)) {
    for (const {
      features: { basicAuth },
    } of [one, ...one.enforced])
      if (basicAuth) parts.push(userEntries(id, basicAuth.users));
    if (one.secrets.length > 0)
      parts.push({ users: one.secrets.map(({ key, value }) => ({ key: `${id}|${key}`, value })) });
  }
  for (const { ref } of backends) {
    const files = ref.features?.tls && tlsFiles(ref.features.tls);
    if (files && files.authorities.length + files.certificates.length > 0) parts.push(files);
  }
  if (parts.length === 0) return undefined;
  const owned = (kind: keyof CredentialEntries): readonly MapEntry[] =>
    joined(parts.map((part) => part[kind] ?? NONE)).map(({ key, value }) =>
      Object.freeze({ key, value, objects }),
    );
  return {
    users: owned('users'),
    userlist: owned('userlist'),
    authorities: owned('authorities'),
    certificates: owned('certificates'),
  };
}
