import { chunksOf } from './plan-rows.ts';
import type { Rendered, RenderPlan } from './render-plan.ts';

/** Shown instead of HAProxy's error about a secret part of the configuration, since HAProxy quotes the offending line. */
export const SECRET_WORDS = 'refuses a secret part of the configuration; its message is not shown';

type Files = Pick<Rendered, 'plan' | 'locate'>;

/** Whether a file position lies in a section, backend, map or file that is marked secret. */
export function isSecretPlace(rendered: Files, path: string, line?: number): boolean {
  const { files, sections } = rendered.plan;
  if (files.some((file) => file.path === path && file.secret === true)) return true;
  const from = line === undefined ? undefined : rendered.locate(path, line);
  if (from === undefined) return false;
  return sections.some(
    ({ secret, provenance: { snippet, line } }) =>
      secret === true && snippet === from.snippet && line === from.line,
  );
}

/** Whether a plan contains secret text in `haproxy.cfg` that the other plan lacks. */
export function hasNewSecretText(
  plan: Pick<RenderPlan, 'sections'>,
  before: Pick<RenderPlan, 'sections'> | undefined,
): boolean {
  const [now, old] = [new Set(chunksOf(plan, 'sections')), new Set(before && chunksOf(before, 'sections'))];
  const secretIn = (chunks: typeof now) =>
    [...chunks].flatMap((chunk) => chunk.filter(({ secret }) => secret));
  const known = new Set(secretIn(old.difference(now)).map(({ digest }) => digest));
  return secretIn(now.difference(old)).some(({ digest }) => !known.has(digest));
}

/** A message of HAProxy with the position of the problem. */
export interface PlacedLine {
  readonly path: string;
  readonly line: number;
  readonly text: string;
}

/** Matches `[file:line] : text` in a HAProxy message. Anchored, because the rest may quote a tenant's value of the same form. */
const PLACE =
  /^(?:\[ALERT\]\s+\(\d+\)\s*:\s*)?(?:config\s*:\s*)?(?:[Pp]arsing )?\[(?<path>[^\]\n]+):(?<line>[1-9]\d{0,8})\]\s*:\s*(?<text>.*)$/;

/** Parses the position in a message. Undefined without one. */
export function placedLine(text: string): PlacedLine | undefined {
  const found = PLACE.exec(text.trim())?.groups;
  return found && { path: found['path']!, line: Number(found['line']), text: found['text']! };
}

/** Redacts HAProxy's output: a message about a secret part of the configuration keeps only its `[file:line]`. */
export function withoutSecretWords(words: string, rendered: Files): string {
  const lines = words.split('\n').map((text) => {
    const at = placedLine(text);
    const isSecret = at !== undefined && isSecretPlace(rendered, at.path, at.line);
    return { text, at, isSecret };
  });
  if (!lines.some(({ isSecret }) => isSecret)) return words;
  // Drop output lines without a position too: they may continue a message that quotes secret text.
  return lines
    .flatMap(({ text, at, isSecret }) => {
      if (at === undefined) return [];
      return isSecret ? `[${at.path}:${at.line}] : ${SECRET_WORDS}` : text;
    })
    .join('\n');
}
