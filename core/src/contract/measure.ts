import { z } from 'zod';

/** A zod schema that parses a value with `read`. An error thrown by `read` becomes the validation message. */
export function measureSchema(read: (value: unknown) => number, json: Readonly<Record<string, unknown>>) {
  return z
    .unknown()
    .meta(json)
    .transform((value, context): number => {
      try {
        return read(value);
      } catch (error) {
        context.issues.push({ code: 'custom', message: (error as Error).message, input: value });
        return z.NEVER;
      }
    });
}
