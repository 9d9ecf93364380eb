import { configObject, libraryObject } from '../../support/config-objects.ts';

/** Duration of the Lease, a fifth of the default. A controller that is suspended for longer loses it. */
export const leaseMs = 3_000;
const leaderElection = { leaseDuration: '3s', renewDeadline: '2s', retryPeriod: '400ms' };

/** Each library adds a header with the number of its set. An answer with two different numbers comes from a mixed configuration. */
export const markHeaders = ['x-set-a', 'x-set-b'] as const;

function marker(namespace: string, letter: 'a' | 'b', number: number, template: string): object & Named {
  const base = libraryObject(namespace, 'base');
  const name = `set-${letter}`;
  return {
    ...base,
    metadata: { ...base.metadata, name },
    spec: { revision: `${name}-${number}`, templateSnippets: { [`frontend-before-${name}`]: { template } } },
  };
}

type Named = ReturnType<typeof libraryObject>;

/** The objects of one configuration: two matching libraries, and the config that refers to their revisions. */
export function configSet(
  namespace: string,
  {
    number,
    settings,
    broken = false,
  }: { readonly number: number; readonly settings: object; readonly broken?: boolean },
): readonly object[] {
  const header = (name: string): string => `http-after-response set-header ${name} ${number}\n`;
  const own = [
    marker(namespace, 'a', number, header(markHeaders[0])),
    marker(namespace, 'b', number, broken ? '{% if %}' : header(markHeaders[1])),
  ];
  const libraries = [libraryObject(namespace, 'base'), libraryObject(namespace, 'ingress'), ...own];
  return [...own, configObject(namespace, libraries, { settings, leaderElection })];
}
