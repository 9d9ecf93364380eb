import type { SnippetLine } from '../nginx-snippets/line.ts';

/** A set of HAPTIC's own annotations: values by name, without the prefix. */
export type Spelling = Readonly<Record<string, string>>;

export type OutcomeKind =
  /** The annotation behaves exactly as in the controller that defined it. */
  | 'exact'
  | 'differs'
  /** HAProxy needs no such setting. */
  | 'unneeded'
  | 'unsupported'
  | 'invalid'
  /** The annotation names a Secret, ConfigMap or Service that does not exist or cannot be used. */
  | 'missing'
  /** The annotation has no effect: another annotation that it needs is missing, or overrides it. */
  | 'inactive'
  /** The annotation has a known prefix but an unknown name, or its library is disabled. */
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
  /** How the annotation's behaviour differs, or why it has no effect. Empty for `exact`. */
  readonly message: string;
  /** Whether this annotation makes the routes answer 503. */
  readonly closes: boolean;
  /** True if the routes are served, but with less protection than by the controller that defined the annotation. */
  readonly weakens?: boolean;
  /** True if that controller ignores the annotation, too. */
  readonly ignoredThere?: boolean;
  /** True if the problem concerns a part of the value, and the rest is in effect. */
  readonly isPartial?: boolean;
  /** The equivalent HAPTIC annotations. */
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
