export interface CelRule {
  readonly rule: string;
  readonly message: string;
}

/** The structural schema of a CustomResourceDefinition, a subset of OpenAPI. */
export interface Structural {
  readonly type?: string;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Structural>>;
  readonly additionalProperties?: Structural;
  readonly items?: Structural;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly [keyword: string]: unknown;
}
