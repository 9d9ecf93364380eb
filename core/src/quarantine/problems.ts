import {
  isSecretPlace,
  placedLine,
  type Finding,
  type ObjectRef,
  type Refused,
  type Rendered,
  type StoreView,
  type Verdict,
} from '../contract/index.ts';

/** A refusal by a validator, a template or a pod, with the view that was rendered. */
export type Failure = { readonly view: StoreView } & (
  | {
      readonly kind: 'verdict';
      readonly verdict: Extract<Verdict, { readonly kind: 'refused' }>;
      readonly rendered: Rendered;
    }
  | { readonly kind: 'render'; readonly error: Refused }
  /** The HAProxy of a pod could not load the configuration. */
  | { readonly kind: 'pod'; readonly message: string; readonly rendered: Rendered }
);

export interface Problem {
  readonly message: string;
  /** Empty if the problem cannot be traced to an object. */
  readonly objects: readonly ObjectRef[];
  /** The template line that failed, if known. Two problems with equal lines have the same cause. */
  readonly line?: string;
}

/** Matches an exact position, `snippet:line:column`. Errors at vaguer positions count as the same only if their messages match too. */
const EXACT = /^[^\s:]+:\d+:\d+(?: \(|$)/;

export function problemsOf(failure: Failure): readonly Problem[] {
  switch (failure.kind) {
    case 'verdict': {
      const errors = failure.verdict.findings.filter(({ severity }) => severity === 'error');
      return errors.map((finding) => problemOf(finding, failure.rendered));
    }
    case 'render':
      return failure.error.problems.map(({ where, message, objects = [] }) => ({
        message,
        objects,
        ...(where !== '' && { line: EXACT.test(where) ? where : `${where} ${message}` }),
      }));
    case 'pod':
      return podProblems(failure.message, failure.rendered);
  }
}

const SECRET_REASON = 'a part of the configuration with secret data is refused';

function problemOf(
  {
    message,
    provenance,
    objects,
    path,
    line: at,
  }: Pick<Finding, 'message' | 'provenance' | 'objects' | 'path' | 'line'>,
  rendered: Rendered,
): Problem {
  if (provenance === undefined) return { message, objects: objects ?? [] };
  const { source, snippet, line } = provenance;
  const isSecret = path !== undefined && isSecretPlace(rendered, path, at);
  return {
    // Hides secret text, because reasons are published in Events and statuses.
    message: isSecret ? SECRET_REASON : message,
    objects: objects ?? provenance.objects,
    // Redacted messages are all the same, so use the file position to tell the causes apart.
    line: `${source} ${snippet}:${line} ${isSecret ? `${path}:${at}` : message}`,
  };
}

function podProblems(message: string, rendered: Rendered): readonly Problem[] {
  const placed = message.split('\n').flatMap((line) => {
    const at = placedLine(line);
    const provenance = at && rendered.locate(at.path, at.line);
    if (at === undefined || provenance === undefined) return [];
    return [problemOf({ message: at.text, provenance, path: at.path, line: at.line }, rendered)];
  });
  return placed.length > 0 ? placed : [{ message, objects: [] }];
}
