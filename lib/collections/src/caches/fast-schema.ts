import { z } from 'zod';
import { perObject } from './reuse.ts';

/** Compiles a zod schema on first use, which pays off when it parses thousands of objects. */
export const fastSchema = perObject((schema: z.ZodType) => z.compile(schema)) as <T extends z.ZodType>(
  schema: T,
) => T;
