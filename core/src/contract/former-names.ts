import type { ValidatorKind } from './finding.ts';
import { VALIDATOR_BINARY, type ValidatorBinary } from './services.ts';

/** @deprecated Use `ValidatorKind`. */
export type JudgeKind = ValidatorKind;

/** @deprecated Use `ValidatorBinary`. */
export type JudgeBinary = ValidatorBinary;

/** @deprecated Use `VALIDATOR_BINARY`. */
export const JUDGE_BINARY = VALIDATOR_BINARY;
