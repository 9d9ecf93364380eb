import type { AddressInfo } from 'node:net';
import {
  ADMISSION_LIMITS,
  ALWAYS_LEADER,
  CONTROLLER,
  definePlugin,
  DELETION_REVIEW,
  OBJECT_INTERESTS,
  positiveMilliseconds,
  TERM,
  z,
  type PluginContext,
} from '@haptic/core/contract';
import { FollowedCredentials } from '@haptic/tls';
import { CONFIG_NAME, getObject, KUBE } from '@haptic/kube';
import { validateReview } from './validate-review.ts';
import { Deletions } from './review-deletion.ts';
import { createServer } from './server.ts';
import { deletionDeadline } from './webhook-configuration.ts';
import { WebhookRegistration, type WebhookPlace } from './webhook-registration.ts';

export { webhookConfiguration, type WebhookTarget } from './webhook-configuration.ts';

const NAMESPACES = { apiVersion: 'v1', resource: 'namespaces', kind: 'Namespace', namespaced: false };

/** The leader fills in the webhooks of an existing ValidatingWebhookConfiguration. */
const registerSchema = z.strictObject({
  /** Name of the ValidatingWebhookConfiguration. */
  configuration: z.string().min(1),
  /** File with the CAs of the certificate. */
  ca: z.string().min(1),
  /** Where API servers reach the webhook: a Service in the installation's namespace with port 443, or a URL. */
  service: z.string().min(1).exactOptional(),
  url: z.url({ protocol: /^https$/ }).exactOptional(),
});

/** Validating webhook: API servers ask it before an object changes, and all validators validate the result. */
export default definePlugin({
  name: 'admission',
  apiVersion: 1,
  options: z.strictObject({
    host: z.string().min(1).default('0.0.0.0'),
    port: z.int().min(0).max(65_535).default(9443),
    /** PEM files, read again when they change. With `clientCa` only clients with a certificate of these CAs are answered. */
    tls: z.strictObject({
      cert: z.string().min(1),
      key: z.string().min(1),
      clientCa: z.string().min(1).exactOptional(),
    }),
    register: registerSchema
      .refine(
        ({ service, url }) => (service === undefined) !== (url === undefined),
        'expected "service" or "url"',
      )
      .exactOptional(),
    /** Time limit for validating one request: milliseconds, or a text such as "9s". The API server waits a second longer. A deletion gets a third. */
    deadline: positiveMilliseconds.refine((ms) => ms <= 29_000, 'must be at most 29000').default(9_000),
    /** Lets `haproxy -c` load only the certificates that a change touches. The render gate still checks all. */
    skipUnchangedCertificates: z.boolean().default(false),
    onListening: z.custom<(port: number) => void>((value) => typeof value === 'function').optional(),
  }),
  async setup(context, { host, port, tls, register, deadline, skipUnchangedCertificates, onListening }) {
    const { log, meter, clock } = context;
    const controller = context.use(CONTROLLER);
    context.provide(ADMISSION_LIMITS, {
      deadlineMs: deadline,
      skipsUnchangedCertificates: skipUnchangedCertificates,
    });
    const files = { cert: tls.cert, key: tls.key, ca: tls.clientCa };
    const credentials = new FollowedCredentials({ files, log, clock });
    context.onDispose(() => credentials[Symbol.dispose]());
    const deletions = new Deletions({
      controller,
      review: () => context.tryUse(DELETION_REVIEW),
      async namespace(name, signal) {
        const kube = context.tryUse(KUBE);
        return kube && (await getObject(kube.api, { resource: NAMESPACES, name }, { signal }));
      },
      deadlineMs: deletionDeadline(deadline),
      clock,
      log,
    });
    const server = createServer({
      credentials,
      deadline,
      log,
      meter,
      reviewDeletion: (request, signal) => deletions.answer(request, signal),
      validate: (request, signal) =>
        validateReview(
          { controller, interests: context.tryUse(OBJECT_INTERESTS), options: { skipUnchangedCertificates } },
          request,
          signal,
        ),
    });
    context.onDispose(() => server.close());
    await server.listen({ host, port });
    const bound = (server.server.address() as AddressInfo).port;
    log.info({ host, port: bound }, 'validates changes of objects before they are stored');
    onListening?.(bound);
    if (register !== undefined) registerWebhook(context, register, credentials, deadline);
  },
});

function registerWebhook(
  context: PluginContext,
  register: z.output<typeof registerSchema>,
  credentials: FollowedCredentials,
  deadlineMs: number,
): void {
  const { clock, log, signal } = context;
  const { api, namespace } = context.use(KUBE);
  const name = context.tryUse(CONFIG_NAME) ?? 'haptic';
  const registration = new WebhookRegistration({
    place: placeOf(register, namespace),
    api,
    controller: context.use(CONTROLLER),
    interests: () => context.tryUse(OBJECT_INTERESTS),
    deletions: () => context.tryUse(DELETION_REVIEW),
    credentials: () => credentials.current,
    leads: () => (context.tryUse(TERM)?.current() ?? ALWAYS_LEADER).leader,
    own: {
      namespace,
      names: ['ca', 'agent-tls', 'controller-tls', 'https', 'state'].map((use) => `${name}-${use}`),
    },
    deadlineMs,
    clock,
    log,
  });
  context.health('webhook registration', () => registration.problem);
  const running = registration.run(signal);
  context.onDispose(() => running);
}

function placeOf(
  { configuration, ca, service, url }: z.output<typeof registerSchema>,
  namespace: string,
): WebhookPlace {
  if (url !== undefined) {
    const host = new URL(url).hostname.replaceAll(/^\[|\]$/g, '');
    return { configuration, ca, host, clientConfig: (below) => ({ url: url + below }) };
  }
  const place = { namespace, name: service! };
  return {
    configuration,
    ca,
    host: `${service}.${namespace}.svc`,
    service: place,
    clientConfig: (below) => ({ service: { ...place, path: `/validate${below}` } }),
  };
}
