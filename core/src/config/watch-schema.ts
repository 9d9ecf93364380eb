import { z } from 'zod';
import { fieldPath, fieldSelector, labelSelector } from './checked-text.ts';
import { duration } from '../contract/duration.ts';

const apiVersion = z
  .string()
  .regex(
    /^(?:[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?\/)?v[0-9][a-z0-9]*$/,
    'expected an API version such as "v1" or "networking.k8s.io/v1"',
  );
const resources = z
  .string()
  .regex(/^[a-z][a-z0-9]*$/, 'expected the plural name of a resource, such as "ingresses"');
const namespace = z
  .string()
  .regex(/^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/, 'expected the name of a namespace');

export const watch = z
  .strictObject({
    apiVersion: apiVersion.exactOptional().describe('The API version, such as `networking.k8s.io/v1`.'),
    apiVersions: z
      .array(apiVersion)
      .min(1)
      .exactOptional()
      .describe(
        'Several API versions, instead of `apiVersion`. The first one that the API server has is used.',
      ),
    resources: resources.describe('The plural name of the kind, such as `ingresses`.'),
    optional: z.boolean().default(false).describe('True if the API server may lack this kind.'),
    indexBy: z
      .array(fieldPath)
      .default([])
      .describe('Paths of fields, such as `metadata.namespace`, by whose values templates fetch objects.'),
    labelSelector: labelSelector
      .exactOptional()
      .describe('Only objects with these labels, written as for `kubectl get -l`.'),
    fieldSelector: fieldSelector
      .exactOptional()
      .describe('Only objects with these fields, written as for `kubectl get --field-selector`.'),
    namespaces: z.array(namespace).default([]).describe('Only objects of these namespaces. Empty: of all.'),
    namespaceSelector: labelSelector
      .exactOptional()
      .describe('Only objects of namespaces with these labels, written as for `kubectl get -l`.'),
    onlyNamed: z
      .boolean()
      .exactOptional()
      .describe('For ConfigMaps: true if a cluster is asked only for those that watched objects name.'),
    ignoreFields: z
      .array(fieldPath)
      .default([])
      .describe('Fields that templates do not see, and whose changes cause no render.'),
    admission: z
      .boolean()
      .default(false)
      .describe('True if the admission webhook judges these objects before the API server stores them.'),
    debounce: duration
      .exactOptional()
      .describe('How long further changes of these objects are collected. Default: `controller.debounce`.'),
  })
  .transform(({ apiVersion, apiVersions, ...watch }, context) => {
    if ((apiVersion === undefined) !== (apiVersions === undefined)) {
      return { ...watch, apiVersions: apiVersions ?? [apiVersion!] };
    }
    const message =
      apiVersion === undefined
        ? 'missing apiVersion or apiVersions'
        : 'apiVersion and apiVersions exclude each other';
    context.issues.push({ code: 'custom', message, input: watch });
    return z.NEVER;
  });
export type ParsedWatch = z.output<typeof watch>;
