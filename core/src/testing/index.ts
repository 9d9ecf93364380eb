export { askValidator, type AskValidatorOptions, askSource, refuseUnloadable } from './ask-validator.ts';
export { fakeClock, type FakeClock } from './fake-clock.ts';
export { memoryLog, type LogRecord, type MemoryLog } from './memory-log.ts';
export { memoryMeter, type MemoryMeter, type Series } from './memory-meter.ts';
export { pluginContract, type ContractCheck, type PluginSubject } from './plugin-contract.ts';
export { templateNamesOf, type AddedNames } from './template-names-of.ts';
// Former names.
export { askValidator as askJudge, type AskValidatorOptions as AskJudgeOptions } from './ask-validator.ts';
