import { z } from 'zod';
import { GLOBAL_TEST } from '../contract/config.ts';
import { PluginError } from '../contract/errors.ts';
import { annotationContent } from './annotation-schema.ts';
import {
  fileContent,
  haproxyConfig,
  jsonObject,
  mapContent,
  snippetContent,
  templateContent,
} from './content-schema.ts';
import { controller } from './controller-schema.ts';
import { annotationName, fileName, snippetName, testName, watchName } from './names.ts';
import { globalTest, validationTest } from './validation-test-schema.ts';
import { watch } from './watch-schema.ts';

/** A top-level key of the HAProxyTemplateConfig's spec, with the plugin that defines it. */
export interface OwnedKey {
  readonly plugin: string;
  readonly key: string;
  readonly schema: z.ZodType;
}

const validationTests = z
  .object({ [GLOBAL_TEST]: globalTest.exactOptional() })
  .catchall(validationTest)
  .superRefine((tests, context) => {
    for (const name of Object.keys(tests)) {
      for (const { message } of testName.safeParse(name).error?.issues ?? []) {
        context.addIssue({ code: 'custom', path: [name], message });
      }
    }
  });

/** Keys that libraries and the config have in common. */
const content = {
  haproxyConfig: haproxyConfig.exactOptional().describe('The template of the main configuration of HAProxy.'),
  templateSnippets: z
    .record(snippetName, snippetContent)
    .default({})
    .describe(
      'Templates that others include, by name. A snippet of the config replaces that of a library with the same name.',
    ),
  maps: z
    .record(fileName, mapContent)
    .default({})
    .describe('Maps of HAProxy by name. Templates add their entries.'),
  files: z
    .record(fileName, fileContent)
    .default({})
    .describe('Further files for HAProxy by name. Templates refer to them by `path("file", NAME)`.'),
  sslCertificates: z
    .record(fileName, templateContent)
    .default({})
    .describe(
      'PEM files with certificate and key by name. Templates refer to them by `path("certificate", NAME)`.',
    ),
  k8sResources: z
    .record(fileName, templateContent)
    .default({})
    .describe('Kubernetes objects that the controller writes and deletes, by a name of your choice.'),
  annotations: z
    .record(annotationName, annotationContent)
    .default({})
    .describe('Annotations of Kubernetes objects, by name.'),
  validationTests: validationTests
    .default({})
    .describe(
      'Tests of the configuration by name. `_global` has no assertions: its other fields apply to every test.',
    ),
  settings: jsonObject
    .default({})
    .describe('Values that templates read. Those of the config are merged over those of the libraries.'),
  watchedResources: z
    .record(watchName, watch)
    .default({})
    .describe('Kubernetes objects that templates read, by the name that they have there.'),
};

const libraryRef = z.strictObject({
  name: z.string().min(1).describe('Name of a HAProxyTemplateLibrary in the same namespace.'),
  revision: z
    .string()
    .min(1)
    .describe(
      'Its `revision`. While the library has another one, the previous configuration continues to serve.',
    ),
});

export const revision = z
  .string()
  .min(1)
  .describe('Any text that changes whenever the library changes. `libraryRefs` repeats it.');

/** The spec of a library. In a file it has no revision; the chart adds one. */
export const librarySchema = z.strictObject({
  ...content,
  revision: revision.exactOptional(),
  testSettings: jsonObject
    .exactOptional()
    .describe(
      "Settings for the tests with fixtures of all libraries with `reservedNames`. They keep an operator's rules for all routes away from those fixtures.",
    ),
  reservedNames: z
    .array(z.string())
    .exactOptional()
    .describe(
      'The names that the library has had since its first release. With this field, its other names yield to libraries without it.',
    ),
});

const configSchema = z.strictObject({
  ...content,
  libraryRefs: z
    .array(libraryRef)
    .default([])
    .describe('The libraries in the order in which they are merged. The config itself comes last.'),
  controller: controller.prefault({}).describe('How the controller works. Changes need no restart.'),
});

export type ParsedContent = Omit<z.output<typeof librarySchema>, 'revision'>;
export type ParsedConfig = z.output<typeof configSchema>;

/**
 * The config's schema, extended by the keys that plugins own. A key is optional if its schema accepts `undefined`.
 * @throws PluginError for a key that is taken.
 */
export function configSchemaWith(owned: readonly OwnedKey[]): z.ZodObject {
  const shape: Record<string, z.ZodType> = { ...configSchema.shape };
  const owners = new Map<string, string>();
  for (const { plugin, key, schema } of owned) {
    if (Object.hasOwn(shape, key)) {
      const owner = owners.get(key);
      const whose = owner === undefined ? 'the core' : `plugin ${owner}`;
      throw new PluginError('PLUGIN_SETUP', plugin, `the key "${key}" of the config belongs to ${whose}`);
    }
    shape[key] = schema;
    owners.set(key, plugin);
  }
  return z.strictObject(shape);
}
