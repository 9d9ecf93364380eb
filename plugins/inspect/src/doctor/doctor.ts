import { routeText } from '../status/entries.ts';
import { survey } from '../status/survey.ts';
import type { Subject } from '../subject.ts';
import type { Diagnosis } from './diagnosis.ts';

const MOST_ROUTES = 5;

/** What is wrong now, the worst first, and the routes that each problem affects. */
export async function doctor(subject: Subject): Promise<{ readonly problems: readonly Diagnosis[] }> {
  const { troubles } = await survey(subject);
  return {
    problems: troubles.map(({ diagnosis, entries }) =>
      entries.length === 0
        ? diagnosis
        : { ...diagnosis, routes: entries.slice(0, MOST_ROUTES).map(routeText), routeCount: entries.length },
    ),
  };
}
