import { Cancelled, type HookContext, type RenderedInput, type RenderInput } from '../contract/index.ts';
import type { Pipeline } from './pipeline.ts';

/** The `before` of a review: renders `input` at the first call, and gives undefined if it does not render. */
export function renderLazily(
  pipeline: Pick<Pipeline, 'renderCandidate'>,
  input: RenderInput,
  context: HookContext,
): () => Promise<RenderedInput | undefined> {
  let known: Promise<RenderedInput | undefined> | undefined;
  return () =>
    (known ??= pipeline.renderCandidate(input, context).then(
      ({ candidate: { rendered } }) => ({ input, rendered }),
      (error: unknown) => (error instanceof Cancelled ? Promise.reject(error) : undefined),
    ));
}
