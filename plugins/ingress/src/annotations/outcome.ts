import type { SnippetLine } from '../nginx-snippets/line.ts';

/** Annotations of HAPTIC by their names without the prefix. */
export type Spelling = Readonly<Record<string, string>>;

export type OutcomeKind =
  /** Clients and pods see the same as with the controller that defined it. */
  | 'exact'
  | 'differs'
  /** HAProxy needs no such setting. */
  | 'unneeded'
  | 'unsupported'
  | 'invalid'
  /** The annotation names a Secret, ConfigMap or Service that does not exist or cannot be used. */
  | 'missing'
  /** It needs another annotation, or another one wins. */
  | 'inactive'
  /** Its prefix is known and its name is not, or its library is off. */
  | 'unknown';

/** The result of reading one annotation. */
export interface Outcome {
  /** As written, with the prefix. */
  readonly name: string;
  /** The key of its declaration, which differs from `name` for aliases. */
  readonly declared?: string;
  readonly value: string;
  /** `default`: from a declaration or from `settings.annotations.defaults`. */
  readonly on: 'ingress' | 'service' | 'default';
  readonly kind: OutcomeKind;
  /** How it differs, or why it has no effect. Empty for `exact`. */
  readonly message: string;
  /** Whether the routes answer 503 because of it. */
  readonly closes: boolean;
  /** The annotations of HAPTIC that it stands for. */
  readonly spelling: Spelling;
  /** For an nginx snippet: the result of each directive. */
  readonly lines?: readonly SnippetLine[];
}

/** Thrown by parsers of values. The message states what was expected. */
export class BadValue extends Error {
  readonly kind: OutcomeKind;

  constructor(message: string, kind: 'invalid' | 'missing' | 'unsupported' = 'invalid') {
    super(message);
    this.kind = kind;
  }
}
