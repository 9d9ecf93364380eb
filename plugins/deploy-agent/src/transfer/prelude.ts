import type { Operation, Rendered, RenderPlan } from '@haptic/core/contract';
import type { Prelude, Token } from '@haptic/agent/protocol';
import { LIMITS } from '@haptic/agent/protocol';
import { replacedFiles } from './file-delta.ts';

/**
 * Runtime operations are sent ahead of the files only if the changed files have at most this many bytes. The agent might refuse a larger
 * request for its size after it has run the operations.
 */
const LARGEST = LIMITS.body / 4;

interface PreludeOptions {
  readonly rendered: Rendered;
  /** The plan that the agent has. */
  readonly before: RenderPlan;
  readonly ops: readonly Operation[];
  readonly token: Token;
}

/** Builds the prelude: the runtime operations of an apply, sent ahead of its files. Needs no file digests, so it is cheap. */
export function preludeOf({ rendered, before, ops, token }: PreludeOptions): Prelude | undefined {
  const { plan, files } = rendered;
  const { fresh } = replacedFiles(plan.files, before.files);
  const writes = { files: fresh.length, bytes: fresh.reduce((sum, { size }) => sum + size, 0) };
  if (ops.length === 0 || writes.bytes > LARGEST) return undefined;
  const texts = ops
    .flatMap(loadedFile)
    .map((path) => [path, Buffer.from(files.read(path)).toString()] as const);
  return {
    planId: plan.id,
    token,
    expect: before.id,
    ops: [...ops],
    texts: Object.fromEntries(texts),
    writes,
  };
}

/** The file whose text an operation loads into the worker. */
function loadedFile(operation: Operation): readonly string[] {
  if (operation.op === 'map.replace') return [operation.map];
  return 'path' in operation && !operation.op.endsWith('.del') ? [operation.path] : [];
}
