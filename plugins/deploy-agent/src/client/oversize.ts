import type { AgentState, ApplyFile, ApplyMessage } from '@haptic/agent/protocol';
import { LIMITS } from '@haptic/agent/protocol';

const MOST_NAMED = 5;
const ownLimit = (): string => `an agent takes at most ${bytes(LIMITS.body)}`;

/** The message as text, or an error message when it exceeds the limit of every agent. */
export function encoded(message: ApplyMessage): { readonly text: string } | { readonly tooLarge: string } {
  const contents = message.files.map(sentLength).reduce((sum, length) => sum + length, 0);
  // Check the size of the file contents before serialising: the JSON could exceed the maximum string length of Node.js.
  if (contents > LIMITS.body)
    return { tooLarge: tooLargeMessage(message, `contents of ${bytes(contents)}`, ownLimit()) };
  const text = JSON.stringify(message);
  const size = Buffer.byteLength(text);
  return size > LIMITS.body ? { tooLarge: tooLargeMessage(message, bytes(size), ownLimit()) } : { text };
}

/** The error text for an apply request that exceeds the size limit. Names the request's largest files. */
export function tooLargeMessage(message: ApplyMessage, size: string, limit: string): string {
  const sent = message.files.filter((file) => sentLength(file) > 0);
  const largest = sent.toSorted((a, b) => sentLength(b) - sentLength(a)).slice(0, MOST_NAMED);
  const names = largest.map((file) => `${file.path} (${bytes(file.size)})`).join(', ');
  const files = sent.length === 1 ? 'it carries one file' : `it carries ${sent.length} files, the largest`;
  return `the message for this pod is too large: it has ${size}, ${limit}; ${files}: ${names}`;
}

export function bytes(count: number): string {
  return `${count.toLocaleString('en-US')} bytes`;
}

function sentLength({ text, content, patch }: ApplyFile): number {
  const parts = patch?.parts.map((part) => (typeof part === 'string' ? part.length : 0)) ?? [];
  return (text ?? content ?? '').length + parts.reduce((sum, length) => sum + length, 0);
}

/** The last plan whose message was too large. The message is not built again while the pod has the same state. */
export class Oversize {
  #last: { readonly key: string; readonly message: string } | undefined;

  note(planId: string, state: AgentState, message: string): void {
    this.#last = { key: keyOf(planId, state), message };
  }

  messageFor(planId: string, state: AgentState): string | undefined {
    return this.#last?.key === keyOf(planId, state) ? this.#last.message : undefined;
  }
}

function keyOf(planId: string, { agentVersion, generation }: AgentState): string {
  return JSON.stringify([planId, agentVersion, generation]);
}
