import { ALWAYS_LEADER, definePlugin, Refused, TERM, z } from '@haptic/core/contract';
import { CONFIG_NAME, KUBE } from '@haptic/kube';
import { readFiles, writeFiles } from './certificate-files.ts';
import { CertificateKeeper } from './certificate-keeper.ts';
import { HttpsSecretKeeper } from './https-secret.ts';
import { InstallationSecrets } from './installation-secrets.ts';
import { BACKDATED } from './key-pair.ts';
import type { Lifetimes, RenewalRules } from './next-renewal.ts';
import { FILES, readSideCertificate } from './side-certificate.ts';

const DAY = 86_400_000;
const LIFETIMES: Lifetimes = { authority: 5 * 365 * DAY, certificate: 90 * DAY, overlap: DAY };

/** DNS names by which agents and controllers recognise each other. */
const [AGENT, CONTROLLER] = ['haptic-agent', 'haptic-controller'] as const;

const INTERVAL_MS = 10_000;
/** How long the setup waits for the Secrets. The host stops a setup after 30 seconds. */
const FIRST_READ_MS = 10_000;

/** Makes and renews the certificates between controllers, agents and API servers. */
export default definePlugin({
  name: 'certificates',
  apiVersion: 1,
  options: z.strictObject({
    /** Name of the installation. Its Secrets are `<name>-ca`, `<name>-agent-tls` and `<name>-controller-tls`. */
    name: z.string().min(1),
    /** Where the files of this controller are written: `tls.crt`, `tls.key` and `ca.crt`. */
    folder: z.string().min(1),
    /** Service of the admission webhook, whose name the certificate of the controllers gets. */
    webhookService: z.string().min(1).exactOptional(),
    /** Further DNS names of the controllers' certificate, such as that of a webhook outside the cluster. */
    names: z.array(z.string().min(1)).default([]),
    /** `secrets`: another program, such as cert-manager, fills the Secrets. */
    issuer: z.enum(['self', 'secrets']).default('self'),
    /** With `self`: replace certificates and authorities that others have put into the Secrets, without a failed connection. */
    onlyOwnAuthority: z.boolean().default(false),
    /** Keep the Secret `<name>-https` with the default certificate and keys of session tickets, for `settings.ssl.sharedSecret`. */
    https: z.boolean().default(false),
  }),
  after: ['kube-connection'],
  async setup(context, { name, folder, webhookService, names, issuer, onlyOwnAuthority, https }) {
    const { clock, log, meter, signal } = context;
    const { api, namespace } = context.use(KUBE);
    const service = webhookService === undefined ? [] : [`${webhookService}.${namespace}.svc`];
    const rules: RenewalRules = {
      lifetimes: LIFETIMES,
      onlyOwnAuthority,
      names: { agent: [AGENT], controller: [CONTROLLER, ...service, ...names] },
      // Import the X.509 library lazily, only when a certificate is issued.
      createAuthority: async (...args) => (await import('./issue.ts')).createAuthority(...args),
      createCertificate: async (...args) => (await import('./issue.ts')).createCertificate(...args),
    };
    const config = context.tryUse(CONFIG_NAME) ?? name;
    const secrets = new InstallationSecrets({ api, namespace, name, config });
    if (https) {
      const shared = new HttpsSecretKeeper(secrets, clock, log);
      // Create the Secret before the first render, because enabling session tickets later needs a reload.
      await shared.attempt(signal);
      const repeating = shared.repeat(signal);
      context.onDispose(() => repeating);
    }
    const keeper = new CertificateKeeper({
      secrets,
      name,
      folder,
      ...(issuer === 'self' && { rules }),
      peerName: AGENT,
      leads: () => (context.tryUse(TERM)?.current() ?? ALWAYS_LEADER).leader,
      interval: INTERVAL_MS,
      clock,
      log,
      meter,
    });
    context.health('certificates', () => keeper.problem);
    const running = keeper.run(signal);
    context.onDispose(() => running);
    await Promise.race([keeper.ready, clock.sleep(FIRST_READ_MS, signal)]);
    if (keeper.problem === undefined || (await hasFiles(folder, clock.wall()))) return;
    // Start with temporary certificates, so that the controller's probes and log can report the problem.
    await writeFiles(folder, await temporaryFiles(rules, clock.wall()));
    log.warn(
      { why: keeper.problem },
      'starts with a certificate that nobody trusts, until the Secrets are complete',
    );
  },
});

/** Whether an earlier process left usable files. */
async function hasFiles(folder: string, now: number): Promise<boolean> {
  try {
    readSideCertificate(await readFiles(folder), AGENT, now);
    return true;
  } catch (error) {
    if (error instanceof Refused) return false;
    throw error;
  }
}

async function temporaryFiles({ createAuthority, createCertificate }: RenewalRules, now: number) {
  const validity = { from: now - BACKDATED, until: now + DAY };
  const authority = await createAuthority(validity);
  const { cert, key } = await createCertificate(authority, [CONTROLLER], validity);
  return { [FILES.cert]: cert, [FILES.key]: key, [FILES.ca]: authority.cert };
}
