import { z } from 'zod';
import type { Json } from '../contract/index.ts';
import { requires } from './content-schema.ts';

const annotationTypes = [
  'bool',
  'cidr-list',
  'config-map-ref',
  'cookie-name',
  'duration',
  'enum',
  'header-map',
  'header-name',
  'host',
  'int',
  'path',
  'percent',
  'port',
  'regex',
  'secret-ref',
  'service-ref',
  'size',
  'string',
  'switch',
  'text',
  'url',
] as const;

const sentence = (description: string) => z.string().min(1).exactOptional().describe(description);
const names = (description: string) => z.array(z.string()).min(1).exactOptional().describe(description);
const texts = z.record(z.string(), z.string());

export const annotationContent = z
  .strictObject({
    type: z.enum(annotationTypes).describe('The type of the value.'),
    enum: z.array(z.string()).min(1).exactOptional().describe('The allowed values of the type `enum`.'),
    min: z.number().exactOptional().describe('The smallest allowed value.'),
    max: z.number().exactOptional().describe('The largest allowed value.'),
    default: z
      .custom<Json>((value) => value !== undefined)
      .exactOptional()
      .describe('The value of objects without the annotation.'),
    appliesTo: z
      .array(z.string())
      .min(1)
      .default(['ingress'])
      .describe('Kinds of objects that may have the annotation, such as `ingress`.'),
    security: z
      .boolean()
      .default(false)
      .describe('True if the routes of an object answer 503 while its value is invalid.'),
    doc: z.string().min(1).describe('What the annotation does, for its users.'),
    list: z
      .enum(['commas', 'blanks', 'lines'])
      .exactOptional()
      .describe('Makes the value a list of its type, with this separator.'),
    pattern: sentence('A regular expression that the whole value, or each item of a list, must match.'),
    accepts: sentence('The accepted forms in words, for messages. By default those of the type.'),
    aliases: names('Other names, without the prefix. The declared name wins.'),
    needs: names('Annotations of the same prefix. Without one of them, this one has no effect.'),
    unless: names('Annotations of the same prefix that win over this one.'),
    required: z
      .boolean()
      .exactOptional()
      .describe('True if the annotations in `needs` are invalid without this one.'),
    feature: sentence('The field of the feature model that gets the value, such as `cors.maxAge`.'),
    means: texts
      .exactOptional()
      .describe('The annotations of HAPTIC that it stands for, without the prefix. `$(value)` is its value.'),
    values: z.record(z.string(), texts).exactOptional().describe('As `means`, for single values.'),
    syntax: sentence('A built-in translation, for values that `means` cannot express.'),
    differs: sentence('How the effect differs from that in the controller which defined the annotation.'),
    unneeded: sentence('Why there is nothing to do.'),
    unsupported: sentence('Why it has no effect. With `security`, the routes answer 503.'),
    removed: z
      .boolean()
      .exactOptional()
      .describe('True if the controller which defined the annotation ignores it, too.'),
    invalidThere: z
      .enum(['default', 'ingress-ignored', 'route-503', 'auth-off'])
      .exactOptional()
      .describe('What an invalid value does in the controller which defined the annotation.'),
    requires,
  })
  .superRefine((annotation, context) => {
    if ((annotation.type === 'enum') === (annotation.enum !== undefined)) return;
    const message =
      annotation.enum === undefined
        ? 'missing: type "enum" lists its values here'
        : 'only type "enum" lists values';
    context.addIssue({ code: 'custom', path: ['enum'], message });
  });
