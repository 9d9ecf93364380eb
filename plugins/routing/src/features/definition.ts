import type { z } from 'zod';
import type { FastRules } from './fast/contract.ts';
import type { Need } from './flags.ts';
import type { Callee, Features } from './model.ts';
import type { Stage } from './stages.ts';

/** What a guard judges: who the client is, where it comes from, how often it asks, or what it sends. */
export type GuardKind = 'identity' | 'source' | 'rate' | 'content';

/** All that HAPTIC knows about one feature of routes. docs/extend/own-features.md shows how to write one. */
export interface FeatureDefinition<Value = unknown> {
  /** The field of `Features`, of an annotation's `feature: route.NAME`, and of a policy's `spec.extensions`. */
  readonly name: string;
  /** One sentence for the manual. */
  readonly doc: string;
  /** Checks a value. The value is used as it is written, so defaults belong into `encode`. */
  readonly schema: z.ZodType;
  /**
   * Whether the feature keeps requests from the server. A guard closes its route when it cannot run, and no spelling of a path, limit of
   * the compiler or passthrough leads around it.
   */
  readonly guards: GuardKind | false | ((value: Value) => GuardKind | false);
  /** Whether the value changes what the route's guards let pass, as `satisfy: any` does. */
  readonly altersGuards?: (value: Value) => boolean;
  readonly stage: Stage;
  /** Features of the same stage that run earlier. Otherwise features run in the order in which they were added. */
  readonly after?: readonly string[];
  /** The function `features.NAME(request, value)` in Lua that runs in `stage`. It may return an answer, which ends the request. */
  readonly step?: string;
  /** A second such function, for the stage `prepare`. */
  readonly prepare?: string;
  /**
   * Only for shipped features: a part of the value with steps of its own. Libraries that lack these steps close only the routes with such a part.
   * In the feature's stage its step follows `step`; in another stage it runs first, and `needs` has to ask for that stage.
   */
  readonly part?: {
    readonly steps: Readonly<Partial<Record<Stage, string>>>;
    /** The part as its steps get it. With undefined they do not run. */
    encode(value: Value): unknown;
  };
  /** The step also runs for routes without this feature, and its value is the route's whole program. */
  readonly always?: boolean;
  /** The step makes no request enter Lua. It runs where another feature or a rule of the frontend starts its stage. */
  readonly passive?: boolean;
  /** The Lua code that defines the steps. Shipped features have theirs in the libraries. */
  readonly lua?: string;
  /** The feature as rules of HAProxy. A route whose features all have them passes its requests without Lua. */
  readonly rules?: FastRules<Value>;
  /** Rules of the frontend that the feature needs. */
  readonly needs?: readonly Need[] | ((value: Value) => readonly Need[]);
  /** The value as Lua gets it. Undefined leaves it out, and the step does not run. Default: the value itself. */
  readonly encode?: (value: Value) => unknown;
  /** Fields of the value whose texts are secret. Lua reads them with `features.secret`; no other output has them. */
  readonly secrets?: readonly string[];
  /** Headers by which the feature tells servers who the client is. Rules of an Ingress that need no login remove them, too. */
  readonly trustedHeaders?: (value: Value) => readonly string[];
  /** Only for shipped features: fields that come from a Secret, which a policy names as `secretName`. */
  readonly fromSecret?: {
    readonly fields: readonly string[];
    readonly isRequired?: boolean;
    readonly doc: string;
    /** The fields, or why the Secret `namespace/name` cannot be used. The reason must not quote it. */
    read(
      data: ReadonlyMap<string, string>,
      secret: string,
      bytes: ReadonlyMap<string, Buffer>,
    ): Partial<Value> | string;
  };
  /** Servers that the feature sends requests to. */
  readonly calls?: (value: Value) => readonly { readonly role: string; readonly to: Callee }[];
  /** What the feature does to a request, for `haptic why`, `haptic diff` and the page. Secret fields arrive as `…`. */
  readonly explain: (value: Value) => string;
  /** The caveat of `haptic why`, if the answer depends on more than the request. Guards have a general one. */
  readonly doubt?: string;
  /** Makes one value of an enforced one and a route's own. Without it, both run. */
  readonly enforce?: (enforced: Value, own: Value) => Value;
  /** Makes one value of the operator's default and a route's own. Without it, the route's own replaces the default. */
  readonly extend?: (byDefault: Value, own: Value) => Value;
}

/** Declares a feature. A plugin passes the result to `use(FEATURES).add`. */
export function defineFeature<Name extends keyof Features>(
  definition: FeatureDefinition<NonNullable<Features[Name]>> & { readonly name: Name },
): FeatureDefinition;
export function defineFeature<Schema extends z.ZodType>(
  definition: FeatureDefinition<z.input<Schema>> & { readonly schema: Schema },
): FeatureDefinition;
export function defineFeature(definition: object): FeatureDefinition {
  return Object.freeze(definition) as FeatureDefinition;
}
