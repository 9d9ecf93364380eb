import { redactText, Refused, z } from '@haptic/core/contract';
import { certs } from './certs.ts';
import { doctor } from './doctor/doctor.ts';
import { explain } from './explain.ts';
import { routes } from './routes.ts';
import type { Serving, Subject } from './subject.ts';
import { top, topSchema } from './top.ts';
import { requestSchema } from './why/request.ts';
import { why, whyAt } from './why/why.ts';

export { diff, diffWithPromises } from './diff/diff.ts';
export { Served } from './served.ts';
export { Router } from './why/router.ts';
export type { Subject } from './subject.ts';

const search = z.object({ search: z.string().default('') });

function question<S extends z.ZodType, A>(
  schema: S,
  answer: (subject: Subject, asked: z.output<S>) => A | Promise<A>,
) {
  return async (subject: Subject, asked: z.input<S>): Promise<A> =>
    await answer(subject, parsed(schema, asked));
}

/** The handler of each inspection command, by its name. Each throws Refused if it has no answer. */
export const questions = {
  routes: question(search, (subject, asked) => routes(serving(subject).served, asked.search)),
  certs: question(search, (subject, asked) => certs(serving(subject), asked.search)),
  why: question(requestSchema.extend({ at: z.number().optional() }), (subject, { at, ...request }) =>
    at === undefined ? why(serving(subject), request) : whyAt(subject, request, at),
  ),
  explain: question(z.object({ place: z.string() }), (subject, { place }) =>
    explain(serving(subject).served, place),
  ),
  doctor: question(z.object({}), doctor),
  top: question(topSchema, (subject, asked) => top(serving(subject), asked)),
};
export type Questions = { [Name in keyof typeof questions]: Parameters<(typeof questions)[Name]>[1] };
export type Answers = { [Name in keyof typeof questions]: Awaited<ReturnType<(typeof questions)[Name]>> };

/** @throws Refused */
export function parsed<S extends z.ZodType>(schema: S, asked: unknown): z.output<S> {
  const result = schema.safeParse(asked);
  if (result.success) return result.data;
  throw new Refused(
    result.error.issues.slice(0, 10).map(({ path, message }) => ({ where: path.join('.'), message })),
  );
}

/** @throws Refused */
export function serving(subject: Subject): Serving {
  const { served, problem } = subject;
  if (served !== undefined) return { ...subject, served };
  throw new Refused(
    `no configuration is served${problem ? `: ${redactText(problem.message)}` : ' yet; run `haptic doctor`'}`,
  );
}
