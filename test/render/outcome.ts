import { Refused, type Rendered } from '@haptic/core/contract';
import { canonicalJson, sha256 } from '@haptic/core/tools';
import { expect } from 'vitest';

/** The render, or its refusal. */
export async function attempt(render: () => Promise<Rendered>): Promise<Rendered | Refused> {
  try {
    return await render();
  } catch (error) {
    if (error instanceof Refused) return error;
    throw error;
  }
}

/** Everything that a reader can learn from a render, with the origin of every `stride`th line. Checks digests and sizes. */
export function outcomeOf(rendered: Rendered | Refused, stride = 1): unknown {
  if (rendered instanceof Refused) return rendered.problems;
  const files = rendered.files.entries.map(({ path, digest, size }) => {
    const bytes = rendered.files.read(path);
    expect(`${digest} ${size}`).toBe(`${sha256(bytes)} ${bytes.length}`);
    const text = Buffer.from(bytes).toString();
    const length = Math.ceil(text.split('\n').length / stride);
    return [text, JSON.stringify(Array.from({ length }, (_, at) => rendered.locate(path, 1 + at * stride)))];
  });
  return { plan: canonicalJson(rendered.plan), files };
}
