export type { NamedKind, Subject } from './context.ts';
export type { Model } from './model.ts';
export type { Outcome, OutcomeKind, Spelling } from './outcome.ts';
export { isProblem, readAnnotations, type Reading } from './read.ts';
export { OWN_PREFIX, targetsOf, type Row } from './row.ts';
export { AnnotationTables, type Dialect } from './tables.ts';
export { acceptedForms, escapeRegex } from './value.ts';
export { writeVariables } from './readers/variables.ts';
export { hostName } from './routes/hosts.ts';
