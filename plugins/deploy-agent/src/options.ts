import { milliseconds, positiveMilliseconds } from '@haptic/core/contract';
import { z } from 'zod';

const LOOPBACK = /^http:\/\/(127(\.\d{1,3}){3}|\[::1\]|localhost)(:\d+)?\/?$/;
const SECURE = /^https:\/\/[^/?#]+\/?$/;

/** PEM files. Changed files are reloaded. */
const tlsSchema = z.strictObject({
  cert: z.string().min(1),
  key: z.string().min(1),
  ca: z.string().min(1),
  /** The DNS name that the certificate of an agent must have, at any address. */
  agentName: z.string().min(1).default('haptic-agent'),
});

/** Durations are milliseconds, or texts such as "30s". */
const common = {
  /** How long an agent may take over an apply, a reload included. */
  applyTimeout: positiveMilliseconds.default(60_000),
  /** How long an agent holds a state request while nothing changes. */
  poll: positiveMilliseconds
    .refine((ms) => ms <= 60_000, 'must be at most 60000 milliseconds')
    .default(20_000),
  /** How often agents read their files again and compare them with the plan. */
  driftInterval: positiveMilliseconds.default(60_000),
  waves: z
    .strictObject({
      /** How long the canary pod is observed before the other pods get a change. */
      soak: milliseconds.default(1_000),
      /** How many pods may reload at the same time. With several pods it is always less than all. */
      size: z.int().positive().default(1),
    })
    .prefault({}),
};

const podSchema = z
  .strictObject({
    name: z.string().min(1),
    /** Without TLS only a loopback address is allowed: applies carry private keys. */
    url: z
      .string()
      .refine((url) => LOOPBACK.test(url) || (SECURE.test(url) && URL.canParse(url)), {
        error:
          'expected https:// with the option `tls`, or http:// and a loopback address, e.g. http://127.0.0.1:5555',
      })
      .optional(),
    socketPath: z.string().startsWith('/', 'expected an absolute path').optional(),
    /** The file with the agent's bearer token. Optional if `url` is https://. */
    tokenFile: z.string().min(1).optional(),
  })
  .refine(({ url, socketPath }) => (url === undefined) !== (socketPath === undefined), {
    error: 'expected either `url` or `socketPath`',
  })
  .refine((pod) => isSecure(pod) || pod.tokenFile !== undefined, {
    error: 'expected a `tokenFile`: without https:// the agent needs a token',
  });

export function isSecure({ url }: { readonly url?: string | undefined }): boolean {
  return url !== undefined && SECURE.test(url);
}

const staticSchema = z.strictObject({
  /** Where the pods come from: the option `pods`, child processes, or the cluster. */
  mode: z.literal('static'),
  /** Required for agents at https://. */
  tls: tlsSchema.optional(),
  pods: z
    .array(podSchema)
    .default([])
    .refine((pods) => new Set(pods.map(({ name }) => name)).size === pods.length, {
      error: 'expected different names',
    }),
  ...common,
});

const localSchema = z.strictObject({
  mode: z.literal('local'),
  /** Keeps the files for the next run. By default they are in a private folder that is removed at the end. */
  dir: z.string().startsWith('/', 'expected an absolute path').optional(),
  /** The HAProxy binary; a name without a path is searched in PATH. */
  haproxy: z.string().min(1).default('haproxy'),
  /** The `haptic` program. `agent …` or `haproxy …` is appended to `args`. */
  spawn: z.strictObject({ command: z.string().min(1), args: z.array(z.string()).default([]) }),
  /** The host configuration of the agent. */
  agentConfig: z.string().min(1).optional(),
  /** Where the agent serves its probes and metrics. */
  agentHealth: z.strictObject({ host: z.string().min(1), port: z.int().min(0).max(65_535) }).optional(),
  /** The shortest time between two reloads. */
  reloadIntervalMin: milliseconds.default(0),
  /** How long running requests may take to finish at shutdown. */
  drain: milliseconds.default(1_000),
  ...common,
});

/** Where the chart mounts the certificate of the controller. */
const MOUNTED = {
  cert: '/etc/haptic/tls/tls.crt',
  key: '/etc/haptic/tls/tls.key',
  ca: '/etc/haptic/tls/ca.crt',
};

const discoverSchema = z.strictObject({
  mode: z.literal('discover'),
  tls: tlsSchema.prefault(MOUNTED),
  /** For agents that require a token in addition to the certificate. */
  tokenFile: z.string().min(1).optional(),
  ...common,
  // Longer than the agent's own reload timeout of 60 s.
  applyTimeout: common.applyTimeout.unwrap().default(75_000),
});
export type StaticOptions = z.output<typeof staticSchema>;
export type LocalOptions = z.output<typeof localSchema>;
export type DiscoverOptions = z.output<typeof discoverSchema>;
export type TlsOptions = z.output<typeof tlsSchema>;

export const optionsSchema = z
  .discriminatedUnion('mode', [staticSchema, localSchema, discoverSchema])
  .refine(
    (options) => options.mode !== 'static' || options.tls !== undefined || !options.pods.some(isSecure),
    {
      path: ['tls'],
      error: 'expected certificates: a pod is at https://',
    },
  );
