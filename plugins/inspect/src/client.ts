/** What a client of a controller needs. It loads none of the code that computes answers. */
export type { Answers, Questions } from './answers.ts';
export type { DiffReport } from './diff/diff.ts';
export type { Diagnosis } from './doctor/diagnosis.ts';
export type { Step } from './why/trace.ts';
export { parseRequest } from './why/request.ts';
export { counted, endingLabel, listed, printable } from './wording.ts';

/** Questions are posted as JSON to this path and their name. */
export const API_PATH = '/inspect/v1/';
