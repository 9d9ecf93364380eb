/** The steps of an apply, roughly in their order. Tests kill the process at each step: a crash must lose nothing. */
export const STEPS = [
  // The request's fencing token is persisted.
  'entered',
  // The worker's state is recorded as unknown, because runtime operations are about to run ahead of their files.
  'announced',
  // The chunks of the plan are stored.
  'stored-plan',
  // An unused tree's folder was renamed, to be recycled for the new file tree.
  'reused',
  'staging',
  // A file is about to be written.
  'staged-file',
  'staged-files',
  // The record of the new file tree is written.
  'recorded',
  'staged',
  // The symlink `current` or `lkg` (last known good) has been switched to another file tree.
  'pointed',
  'committed',
  // HAProxy has carried out some operations.
  'operated',
  'changed',
  // HAProxy has loaded or refused the files, and the result is not stored yet.
  'reloaded',
  'refused',
  'loaded',
  'answered',
  'collecting',
] as const;
export type Step = (typeof STEPS)[number];
