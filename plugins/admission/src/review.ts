import { redactText, z, type KubeObject } from '@haptic/core/contract';

const object = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({
    name: z.string().optional(),
    generateName: z.string().optional(),
    namespace: z.string().optional(),
  }),
});

const asked = z.looseObject({
  uid: z.string().min(1),
  operation: z.enum(['CREATE', 'UPDATE', 'DELETE', 'CONNECT']),
  resource: z.looseObject({ group: z.string(), version: z.string(), resource: z.string() }),
  name: z.string().optional(),
  namespace: z.string().optional(),
  object: object.nullish(),
  oldObject: object.nullish(),
  options: z.looseObject({ gracePeriodSeconds: z.number().nullish() }).nullish(),
  dryRun: z.boolean().optional(),
});

/** For a Namespace, the API server sends its own name as its namespace. */
const request = asked.transform((one): z.output<typeof asked> => {
  const isNamespace = one.resource.group === '' && one.resource.resource === 'namespaces';
  return isNamespace ? { ...one, namespace: undefined } : one;
});

/** The fields of an AdmissionReview (admission.k8s.io/v1) that are used here. */
export const reviewSchema = z.looseObject({
  apiVersion: z.literal('admission.k8s.io/v1'),
  kind: z.literal('AdmissionReview'),
  request,
});
export type ReviewRequest = z.output<typeof request>;

export interface ReviewAnswer {
  readonly allowed: boolean;
  /** Reason of a denial. */
  readonly message?: string;
  /** HTTP status of a denial: 403 if the change is invalid, 503 if validation could not be completed. */
  readonly code?: number;
  readonly warnings?: readonly string[];
}

/** Tells `work` in advance how to learn its own final answer. A dry run gets undefined, since nothing is stored. */
export async function withOutcome(
  { dryRun }: ReviewRequest,
  work: (admitted: Promise<boolean> | undefined) => Promise<ReviewAnswer>,
): Promise<ReviewAnswer> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const answer = work(dryRun === true ? undefined : promise);
  resolve(
    answer.then(
      ({ allowed }) => allowed,
      () => false,
    ),
  );
  return await answer;
}

export function apiVersionOf({ resource: { group, version } }: ReviewRequest): string {
  return group === '' ? version : `${group}/${version}`;
}

/** The proposed object. One with `generateName` gets a provisional name, since the store identifies objects by name. */
export function proposedObject({ object: proposed, namespace }: ReviewRequest): KubeObject | undefined {
  if (proposed === undefined || proposed === null) return undefined;
  const { generateName = '', name = `${generateName}(generated)` } = proposed.metadata;
  return {
    ...proposed,
    metadata: { ...proposed.metadata, name, ...(namespace !== undefined && { namespace }) },
  } as KubeObject;
}

/** Maximum length of a warning. The API server silently truncates longer ones. */
const LONGEST_WARNING = 240;
const MOST_WARNINGS = 15;
const LONGEST_MESSAGE = 4_096;

/**
 * Redacts secrets, which validators may quote: readers of answers and logs may lack permission to read Secrets. Must
 * run before texts are truncated.
 */
export function redacted({ message, warnings, ...answer }: ReviewAnswer): ReviewAnswer {
  return {
    ...answer,
    ...(message !== undefined && { message: redactText(message) }),
    ...(warnings !== undefined && { warnings: warnings.map(redactText) }),
  };
}

export function reviewBody(uid: string, { allowed, message, code, warnings = [] }: ReviewAnswer): object {
  const shown = warnings.slice(0, MOST_WARNINGS).map((text) => shorten(text, LONGEST_WARNING));
  if (warnings.length > MOST_WARNINGS) shown.push(`… and ${warnings.length - MOST_WARNINGS} more`);
  return {
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    response: {
      uid,
      allowed,
      ...(message !== undefined && { status: { code, message: shorten(message, LONGEST_MESSAGE) } }),
      ...(shown.length > 0 && { warnings: shown }),
    },
  };
}

function shorten(text: string, longest: number): string {
  return text.length <= longest ? text : `${text.slice(0, longest - 1)}…`;
}
