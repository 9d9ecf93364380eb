import { z } from 'zod';
import { perObject } from './incremental/index.ts';

/** The schema as generated code, for thousands of objects. It is generated at the first use. */
export const fastSchema = perObject((schema: z.ZodType) => z.compile(schema)) as <T extends z.ZodType>(
  schema: T,
) => T;
