import type { Need } from './flags.ts';

interface StageTraits {
  readonly doc: string;
  /** The calls from the frontend into Lua that run the stage's steps. */
  readonly calls: readonly ('early' | 'limits' | 'request')[];
  /** What makes the frontend enter Lua for a step of the stage. */
  readonly need?: Need;
  /** Whether enforced features run after the route's own, and so have the last word. Otherwise they run first. */
  readonly isEnforcedLast?: boolean;
}

const stages = {
  prepare: {
    doc: 'Reads the request, and plans changes of the response.',
    calls: ['early'],
    need: 'answersEarly',
  },
  answer: {
    doc: 'Answers that need no server, up to the redirect to HTTPS.',
    calls: ['early'],
    need: 'answersEarly',
  },
  servers: { doc: 'Answers 503 if no server is up.', calls: ['limits', 'request'], need: 'editsRequest' },
  limits: { doc: 'Counts the request.', calls: ['limits'], need: 'limited' },
  firewall: { doc: 'Asks the firewall.', calls: [] },
  access: { doc: 'Checks the client.', calls: ['request'], need: 'editsRequest' },
  edit: {
    doc: 'Plans changes of the request.',
    calls: ['request'],
    need: 'editsRequest',
    isEnforcedLast: true,
  },
  forward: {
    doc: 'Changes the request, and sends it.',
    calls: ['request'],
    need: 'editsRequest',
    isEnforcedLast: true,
  },
  response: { doc: 'Changes the response, also one of the stages before.', calls: [] },
} satisfies Record<string, StageTraits>;

export type Stage = keyof typeof stages;

/** The stages of a request, in order. */
export const STAGES: Readonly<Record<Stage, StageTraits>> = stages;
