import type { Terminal } from '../terminal.ts';
import type { Reporter } from './reporter.ts';

/** Writes one JSON object for each event, with its name in `event`. */
export function jsonReporter({ out }: Pick<Terminal, 'out'>): Reporter {
  const event = (name: string, fields: object): void => out(JSON.stringify({ event: name, ...fields }));
  return {
    starting: () => event('starting', {}),
    serving: (serving) => event('serving', serving),
    secured: (urls) => event('secured', { urls }),
    applied: ({ plan, outcome, changes, durationMs }) =>
      event('applied', { planId: plan.id, ...outcome, changes, durationMs }),
    refused: (refused) => event('refused', refused),
    held: (held) => event('held', held),
    released: (released) => event('released', released),
    request: (line) => event('request', { line }),
    stopping: () => event('stopping', {}),
  };
}
