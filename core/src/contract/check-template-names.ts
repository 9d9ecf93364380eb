import { z } from 'zod';

const doc = z.string();
const name = z.string().min(1);
const run = z.custom<object>((value) => typeof value === 'function', 'expected a function');

const Helper = z.looseObject({
  name,
  signature: doc,
  doc,
  minArgs: z.int().nonnegative(),
  maxArgs: z.number().nonnegative(),
  call: run,
});
const Global = z.looseObject({ name, doc, members: z.array(z.looseObject({ name, doc })), build: run });

function check(schema: z.ZodObject, kind: string, args: readonly unknown[]): void {
  const result = schema.safeParse(args[0]);
  if (result.success && args.length === 1) return;
  const problems = (result.error?.issues ?? []).map(({ path, message }) =>
    path.length === 0 ? message : `${path.join('.')}: ${message}`,
  );
  const expected = `${kind}({ ${Object.keys(schema.shape).join(', ')} })`;
  throw new TypeError([`expected ${expected}`, ...problems].join('; '));
}

/** Checks the arguments for registering a template helper, since JavaScript plugins are not type-checked. @throws TypeError */
export function checkTemplateHelper(...args: readonly unknown[]): void {
  check(Helper, 'helper', args);
}

/** @throws TypeError */
export function checkTemplateGlobal(...args: readonly unknown[]): void {
  check(Global, 'global', args);
}
