/** The steps of an apply, roughly in their order. Tests kill the process at each step: a crash must lose nothing. */
export const STEPS = [
  // The fence has stored the request.
  'entered',
  // The record of the worker says that operations run before their files are written.
  'announced',
  // The chunks of the plan are stored.
  'stored-plan',
  // The spare tree was renamed, to be changed into the new tree.
  'reused',
  'staging',
  // Before each file.
  'staged-file',
  'staged-files',
  // The record of the new tree is written.
  'recorded',
  'staged',
  // `current` or `lkg` points at another tree.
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
