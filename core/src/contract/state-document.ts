import type { z } from 'zod';

/** A document of the state store whose format only a newer release reads. */
export class NewerFormat extends Error {
  override readonly name = 'NewerFormat';
}

/**
 * Reads a document of the state store. The schema demands a `version`, which comes first in the document.
 * @throws NewerFormat, or the schema's error for a broken document
 */
export function parseDocument<S extends z.ZodType>(schema: S, text: string): z.output<S> {
  const parsed = schema.safeParse(JSON.parse(text));
  if (parsed.success) return parsed.data;
  const version = versionOf(text);
  if (version > 1 && parsed.error.issues.some(({ path }) => path[0] === 'version')) {
    throw new NewerFormat(
      `a newer release wrote it: this one does not read version ${version} of its format`,
    );
  }
  throw parsed.error;
}

/**
 * The name for a backup of the stored document `current`, such as `quarantine-v2`, if `next` would overwrite it with an older format,
 * as after a downgrade. Undefined if no backup is needed.
 */
export function nameOfNewer(name: string, current: string | undefined, next: string): string | undefined {
  const version = versionOf(current ?? '');
  return version > versionOf(next) && version > 1 ? `${name}-v${version}` : undefined;
}

function versionOf(text: string): number {
  return Number(/^\s*\{\s*"version"\s*:\s*(\d{1,9})\b/.exec(text)?.[1] ?? 0);
}
