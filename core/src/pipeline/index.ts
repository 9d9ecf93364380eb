export { branchRemark } from './branch-remark.ts';
export type { Evaluation, FirstPhase, PendingCheck, Rendering, RenderSubject } from './evaluation.ts';
export { Pipeline, type TimedVerdict, type PipelineOptions, type Prepared } from './pipeline.ts';
export { describeFinding, verdictError } from './verdict-error.ts';
export { fleetFacts, renderOnce, type OnceOptions, type RenderedOnce } from './render-once.ts';
export { renderLazily } from './render-lazily.ts';
