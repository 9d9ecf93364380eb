/** Kinds of files that templates name by `path(kind, name)`. */
export type NamedFileKind = 'map' | 'file' | 'certificate' | 'crt-list' | 'ca' | 'ticket-keys' | 'token-key';

const folders: Readonly<Record<NamedFileKind, readonly [folder: string, suffix: string]>> = {
  map: ['maps/', '.map'],
  file: ['files/', ''],
  certificate: ['certs/', '.pem'],
  'crt-list': ['crt-lists/', '.txt'],
  ca: ['ca/', '.pem'],
  'ticket-keys': ['ticket-keys/', ''],
  'token-key': ['token-keys/', '.pem'],
};

/**
 * Path of a named file, relative to the base directory. HAProxy always runs in that directory (`-C`), so the same
 * configuration works in the validator's folder and in a pod.
 */
export function filePath(kind: NamedFileKind, name: string): string {
  const [folder, suffix] = folders[kind];
  return `${folder}${name}${suffix}`;
}

/** Path of the main configuration in the file set. */
export const MAIN_CONFIG = 'haproxy.cfg';
