export type { Failure } from './problems.ts';
export type { Draft } from './draft.ts';
export { evaluateAround, evaluating, type Around, type Attempt, type Culprit } from './evaluate-around.ts';
export { Quarantine, type QuarantineOptions } from './quarantine.ts';
export { retrial, type Retrial } from './retrial.ts';
export { SecurityFieldsOfKinds } from './security-fields.ts';
export { refusalError } from './refusal-error.ts';
