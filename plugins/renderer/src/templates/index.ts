export { compileConfig, type CompileOptions } from './compile.ts';
export { RenderError } from '@haptic/core/contract';
export type { Sha256 } from './names/encodings.ts';
export {
  createNames,
  isNameRegistry,
  namesReference,
  type NameDoc,
  type NameRegistry,
} from './names/registry.ts';
export type * from './output.ts';
export { Compiler } from './compiler.ts';
export type { Program, RenderOptions } from './program.ts';
export { mapEntryRefusal } from './runtime/map-entry.ts';
export { lintTemplates, type LintProblem } from './lint/lint.ts';
export { templateReference, type ReferenceEntry } from './reference.ts';
