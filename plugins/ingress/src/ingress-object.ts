import { z } from 'zod';
import type { KubeObject } from '@haptic/core/contract';
import { fastSchema, perObject } from '@haptic/collections';

const backendSchema = z.object({
  service: z
    .object({
      name: z.string(),
      port: z.object({ name: z.string().nullish(), number: z.number().nullish() }).nullish(),
    })
    .nullish(),
});
export type IngressBackend = z.output<typeof backendSchema>;

const pathSchema = z.object({
  path: z.string().nullish(),
  pathType: z.string().nullish(),
  backend: backendSchema,
});
export type IngressPath = z.output<typeof pathSchema>;

/**
 * The fields of an Ingress that HAPTIC reads. Hosts and paths are validated later, so that one invalid rule does not disable the others.
 */
const ingressSchema = z.object({
  spec: z.object({
    ingressClassName: z.string().nullish(),
    defaultBackend: backendSchema.nullish(),
    rules: z
      .array(
        z.object({
          host: z.string().nullish(),
          http: z.object({ paths: z.array(pathSchema).default([]) }).nullish(),
        }),
      )
      .nullish(),
    tls: z
      .array(z.object({ hosts: z.array(z.string()).nullish(), secretName: z.string().nullish() }))
      .nullish(),
  }),
});
export type IngressSpec = z.output<typeof ingressSchema>['spec'];

export type ReadIngress =
  | { readonly spec: IngressSpec; readonly problem?: never }
  | { readonly spec?: never; readonly problem: string };

/** Parses an Ingress, or returns the result of the last call for the same object. */
export const readIngress = perObject((object: KubeObject): ReadIngress => {
  const parsed = fastSchema(ingressSchema).safeParse(object);
  return parsed.success ? parsed.data : { problem: firstIssue(parsed.error) };
});

function firstIssue({ issues }: z.ZodError): string {
  const [issue] = issues;
  return issue === undefined ? 'it is no Ingress' : `${issue.path.join('.')}: ${issue.message}`;
}
