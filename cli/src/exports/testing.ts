export {
  candidateOf,
  compileTemplates,
  haproxyWords,
  hostilePieces,
  problemsOf,
  renderBody,
  renderTemplates,
  templateConfig,
  type CandidateParts,
  type TemplateSet,
} from '@haptic/renderer/testing';
export {
  validatorConformance,
  type ConformanceOptions,
  type SampleFile,
  type Target,
} from '@haptic/validator-external/testing';
export * from '@haptic/core/test-kit';
