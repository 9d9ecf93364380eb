import { z } from 'zod';

function name(pattern: RegExp, longest: number, expected: string) {
  return z
    .string()
    .regex(pattern, `expected ${expected}`)
    .max(longest, `a name may be at most ${longest} characters long`);
}

/** Names of files in a pod. They cannot leave their folder and need no quotes. */
export const fileName = name(
  /^\w[\w.-]*$/,
  200,
  'a name of letters, digits, "_", "-" and "." that begins with a letter, a digit or "_"',
);

/** Names of snippets. `:` is excluded because messages append `:line:column`, `*` because includes use globs. */
export const snippetName = name(
  /^\w[\w./-]*$/,
  200,
  'a name of letters, digits, "_", "-", "." and "/" that begins with a letter, a digit or "_"',
);

/** A watch name must be usable as `resources.NAME` in templates and as the first segment of a `requires` path. */
export const watchName = name(
  /^(?!(?:constructor|prototype)$)[A-Za-z_]\w*$/,
  100,
  'a name of letters, digits and "_" that begins with a letter, and not one that JavaScript reserves',
);

export const testName = name(/^[^\p{Cc}]+$/u, 200, 'a name without control characters');

export const annotationName = name(
  /^(?:[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?\/)?[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?$/,
  316,
  'the name of a Kubernetes annotation, such as example.org/timeout',
);
