import { isAscii } from 'node:buffer';
import type { DeployPlan, Rendered } from '@haptic/core/contract';
import {
  chunkParts,
  type ApplyFile,
  type ApplyMessage,
  type ChunkParts,
  type Token,
} from '@haptic/agent/protocol';
import { fileDelta } from '../transfer/file-delta.ts';
import { filePatch, toBase64 } from '../transfer/file-patch.ts';
import type { PlanChunk, PlanChunks } from '../transfer/plan-chunks.ts';

/** The first version of the protocol with the field `text`. */
const TEXT_SINCE = 2;

export interface MessageOptions {
  readonly rendered: Rendered;
  readonly protocol: number;
  readonly token: Token;
  readonly expect: string | null;
  readonly mode: 'auto' | 'reload';
  /** Operations for the running worker; undefined for a full reload. */
  readonly changes: Pick<DeployPlan, 'ops' | 'inPlaceOps'> | undefined;
  readonly validated: boolean;
  readonly chunks: PlanChunks;
  readonly lacksChunk: (digest: string) => boolean;
  readonly lacks: (file: { readonly path: string; readonly digest: string }) => boolean;
  /** The render that the agent last accepted. If the agent is expected to still have it, the message holds only the difference from it. */
  readonly before: Rendered | undefined;
}

export function applyMessage(options: MessageOptions): ApplyMessage {
  const { rendered, lacksChunk, expect } = options;
  const { plan } = rendered;
  const chunks = options.chunks.of(plan);
  const digests = chunks.map(({ digest }) => digest);
  const base = options.before?.plan.id === expect ? options.before?.plan : undefined;
  const delta = base && fileDelta(plan, base);
  const parts = base === undefined ? digests : rangesOf(digests, options.chunks.of(base));
  const sent = namedChunks(parts, chunks).filter(({ digest }) => lacksChunk(digest));
  return {
    planId: plan.id,
    textId: plan.textId,
    token: options.token,
    expect,
    mode: options.mode,
    files: (delta?.files ?? plan.files).map(({ path, kind, digest, size, reloadOnChange }) => ({
      path,
      kind,
      digest,
      size,
      reloadOnChange,
      ...(options.lacks({ path, digest }) && contentOf(path, options)),
    })),
    ...(delta && { delta: { removed: [...delta.removed], digest: delta.digest } }),
    ops: [...(options.changes?.ops ?? [])],
    inPlaceOps: [...(options.changes?.inPlaceOps ?? [])],
    binds: plan.binds.map(({ address }) => ({ address })),
    ...(options.validated && { validated: plan.id }),
    plan: {
      chunks: parts,
      data: Object.fromEntries(sent.map(({ digest, bytes }) => [digest, bytes.toString('base64')])),
    },
  };
}

/** The chunks that `parts` lists by digest, rather than as a range of the previous plan's chunks. */
function namedChunks(parts: ChunkParts, chunks: readonly PlanChunk[]): PlanChunk[] {
  let at = 0;
  return parts.flatMap((part) => {
    at += typeof part === 'string' ? 1 : part[1];
    return typeof part === 'string' ? chunks[at - 1]! : [];
  });
}

function rangesOf(digests: readonly string[], base: readonly PlanChunk[]): ChunkParts {
  return chunkParts(
    digests,
    base.map(({ digest }) => digest),
  );
}

/** Returns a pod from this plan to its last known good files. */
export function revertMessage(plan: string, token: Token): ApplyMessage {
  return { planId: plan, textId: '', token, expect: plan, mode: 'revert_lkg', files: [] };
}

function contentOf(
  path: string,
  { rendered, before, protocol }: MessageOptions,
): Pick<ApplyFile, 'text' | 'content' | 'patch'> {
  const patch = before === undefined ? undefined : filePatch(path, rendered, before);
  if (patch !== undefined) return { patch };
  const bytes = rendered.files.read(path);
  // Send only pure ASCII as text: a single non-ASCII character can make V8 store the whole request with two bytes a character.
  return protocol >= TEXT_SINCE && isAscii(bytes) ? { text: toAscii(bytes) } : { content: toBase64(bytes) };
}

function toAscii(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}
