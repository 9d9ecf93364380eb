import { duration, positiveDuration, z, type MergedConfig } from '@haptic/core/contract';

export const KEY = 'agent';

export interface AgentSettings {
  /** Port of the agents of discovered pods. */
  readonly port: number;
  /** Time limit of an apply, including a reload, milliseconds. */
  readonly applyTimeout: number;
  /** Longest long poll, milliseconds. */
  readonly poll: number;
  /** Time between two checks for drift, milliseconds. */
  readonly driftInterval: number;
  readonly waves: {
    /** How long the canary pod is observed before the other pods get a change, milliseconds. */
    readonly soak: number;
    /** How many pods may reload at the same time. With several pods it is always less than all. */
    readonly size: number;
  };
}

/** The field `agent` of the configuration. It overrides the options of the plugin. */
export const agentSchema = z
  .strictObject({
    port: z.int().min(1).max(65_535).exactOptional().describe('Port of the agents. Default: 5555.'),
    driftInterval: positiveDuration
      .exactOptional()
      .describe('Time between two comparisons of each pod with its plan. Default: `60s`.'),
    applyTimeout: positiveDuration
      .exactOptional()
      .describe('Time limit of an apply, including a reload. Default: `75s`.'),
    waves: z
      .strictObject({
        soak: duration
          .exactOptional()
          .describe('How long the first pod is observed. `0s`: not at all. Default: `1s`.'),
        size: z
          .int()
          .positive()
          .exactOptional()
          .describe('How many pods may reload at the same time; of several pods never all. Default: 1.'),
      })
      .exactOptional()
      .describe('How a risky change reaches one pod first, then the others.'),
  })
  .optional()
  .describe('How the controller deploys to the agents. Overrides the options of `@haptic/deploy-agent`.');

const PORT = 5_555;

/** The effective settings: the plugin's options, overridden by the configuration once one is loaded. */
export function agentSettings(
  options: Omit<AgentSettings, 'port'>,
  merged: Pick<MergedConfig, 'owned'> | undefined,
): AgentSettings {
  const { waves, ...more } = (merged?.owned[KEY] ?? {}) as NonNullable<z.output<typeof agentSchema>>;
  const { applyTimeout, poll, driftInterval } = options;
  return {
    port: PORT,
    applyTimeout,
    poll,
    driftInterval,
    ...more,
    waves: { ...options.waves, ...waves },
  };
}
