import type { X509Certificate } from 'node:crypto';
import { Cancelled, Outage, Retry, type Clock, type Log, type Meter } from '@haptic/core/contract';
import { messageOf } from '@haptic/core/tools';
import { Backoff, refusalOf } from '@haptic/kube';
import { writeFiles } from './certificate-files.ts';
import { secretName, textsOf, type FoundSecrets, type InstallationSecrets } from './installation-secrets.ts';
import { isOurAuthority } from './key-pair.ts';
import { nextRenewal, type RenewalRules } from './next-renewal.ts';
import { certificatesIn, readSideCertificate, type Texts } from './side-certificate.ts';

export interface CertificateKeeperOptions {
  readonly secrets: Pick<InstallationSecrets, 'read' | 'readOne' | 'write' | 'own'>;
  /** Name of the installation. */
  readonly name: string;
  readonly folder: string;
  /** How certificates are renewed. Absent if another program, such as cert-manager, fills the Secrets. */
  readonly rules?: RenewalRules;
  /** DNS name in certificates of the agents. */
  readonly peerName: string;
  readonly leads: () => boolean;
  /** Milliseconds between two reads of the Secrets. */
  readonly interval: number;
  readonly clock: Clock;
  readonly log: Log;
  readonly meter: Meter;
}

/** More changes than this in a row mean that something else keeps changing the Secrets. */
const MAX_CHANGES = 20;

const EXPIRY = {
  name: 'haptic_certificates_expiry_timestamp_seconds',
  help: 'Expiry of the certificate in a Secret of the installation.',
  labels: ['secret'],
} as const;
const RENEWALS = {
  name: 'haptic_certificates_renewals_total',
  help: 'Changes that this controller made to a Secret with certificates.',
  labels: ['secret'],
} as const;

/** Keeps the certificates of an installation valid, and the files of this controller equal to its Secret. */
export class CertificateKeeper {
  readonly #options: CertificateKeeperOptions;
  readonly #ready = Promise.withResolvers<void>();
  readonly #outage: Outage;
  readonly #backoff = new Backoff({ first: 500, most: 30_000, random: Math.random });
  /** User-supplied certificates that were already mentioned in the log. */
  readonly #noted = new Set<string>();
  #problem: string | undefined = 'the certificates have not been read yet';

  constructor(options: CertificateKeeperOptions) {
    this.#options = options;
    this.#outage = new Outage(options.clock);
  }

  /** Resolves when the files exist. */
  get ready(): Promise<void> {
    return this.#ready.promise;
  }

  /** Why the last attempt failed; undefined if it succeeded. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Resolves when the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, interval } = this.#options;
    while (!signal.aborted) {
      const pause = await this.#attempt(signal);
      await clock.sleep(pause ?? interval, signal).catch(() => {});
    }
  }

  /** Syncs the certificate Secrets and files once. After a failure, returns the milliseconds until the retry. */
  async #attempt(signal: AbortSignal): Promise<number | undefined> {
    const { log } = this.#options;
    try {
      await this.pass(signal);
      this.#problem = undefined;
      this.#backoff.reset();
      if (this.#outage.end() !== undefined) log.info({}, 'the certificates are complete again');
      this.#ready.resolve();
      return undefined;
    } catch (error) {
      if (error instanceof Cancelled) return undefined;
      const message = messageOf(error);
      this.#problem = message;
      const reason = refusalOf(error) === undefined ? (error as Error).name : message;
      if (this.#outage.isNews(reason)) log.warn({ err: error }, 'the certificates are not complete');
      return this.#backoff.next(error);
    }
  }

  /** Makes all changes that the Secrets need now, then writes the files. */
  async pass(signal: AbortSignal): Promise<void> {
    const { folder, rules, name, peerName, clock } = this.#options;
    if (rules === undefined) {
      const secret = await this.#options.secrets.readOne('controller', signal);
      if (secret === undefined) {
        throw new Retry(`the Secret ${secretName(name, 'controller')} does not exist yet`);
      }
      const texts = textsOf(secret);
      const { certificate } = readSideCertificate(texts, peerName, clock.wall());
      this.#measure('controller', certificate);
      await writeFiles(folder, texts);
      return;
    }
    const found = await this.#renewAll(rules, signal);
    this.#note(found);
    await writeFiles(folder, found.controller!.texts);
  }

  async #renewAll(rules: RenewalRules, signal: AbortSignal): Promise<FoundSecrets> {
    const { secrets, leads, log, meter, name } = this.#options;
    for (let changes = 0; changes < MAX_CHANGES; changes++) {
      const found = await secrets.read(signal);
      const renewal = await nextRenewal({ ...found, leads: leads() }, rules);
      if (renewal === undefined) {
        if (leads()) await secrets.own(found, signal);
        return found;
      }
      const secret = secretName(name, renewal.secret);
      if (!(await secrets.write(found, renewal, signal))) continue;
      log.info({ object: `Secret ${secret}`, reason: renewal.reason }, 'renewed a Secret with certificates');
      meter.count(RENEWALS, { secret });
    }
    throw new Retry('other clients keep changing the Secrets with certificates');
  }

  #note(found: FoundSecrets): void {
    const contents: readonly (readonly ['authority' | 'agent' | 'controller', Texts | undefined])[] = [
      ['authority', found.authority],
      ['agent', found.agent?.texts],
      ['controller', found.controller?.texts],
    ];
    for (const [use, texts] of contents) {
      const [certificate] = certificatesIn(texts?.['tls.crt']);
      if (certificate === undefined) continue;
      this.#measure(use, certificate);
      if (isOurAuthority(certificate.issuer) || this.#noted.has(certificate.fingerprint256)) continue;
      this.#noted.add(certificate.fingerprint256);
      this.#options.log.warn(
        { secret: secretName(this.#options.name, use), issuer: certificate.issuer },
        'a Secret has a certificate that no controller made; it is used at most until two thirds of its life are over',
      );
    }
  }

  #measure(use: 'authority' | 'agent' | 'controller', { validToDate }: X509Certificate): void {
    const secret = secretName(this.#options.name, use);
    this.#options.meter.gauge(EXPIRY, validToDate.getTime() / 1_000, { secret });
  }
}
