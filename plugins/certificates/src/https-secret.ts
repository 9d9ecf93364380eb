import { randomBytes } from 'node:crypto';
import { Outage, type Clock, type Log } from '@haptic/core/contract';
import { textsOf, type InstallationSecrets } from './installation-secrets.ts';
import { BACKDATED, isDue } from './key-pair.ts';
import { certificatesIn, type Texts } from './side-certificate.ts';

const HOUR = 3_600_000;
const CERTIFICATE_LIFE = 10 * 365 * 24 * HOUR;
const INTERVAL_MS = 30_000;

/** Number of keys of each kind. The second is in use, so all pods know a key one rotation before any uses it. */
const KEYS = 3;
const TICKETS = { field: 'tickets', changed: 'rotated', bytes: 80, every: 6 * HOUR };
/** The period is the longest lifetime of a login's session, so that no rotation ends one. */
const LOGINS = { field: 'logins', changed: 'logins-rotated', bytes: 32, every: 7 * 24 * HOUR };

/** The pending updates to the Secret that all HAProxy pods share: the default certificate, and the keys of session tickets and logins. */
export async function httpsChanges(texts: Texts, now: number): Promise<Texts> {
  return {
    ...(await certificateChanges(texts, now)),
    ...keyChanges(texts, now, TICKETS),
    ...keyChanges(texts, now, LOGINS),
  };
}

async function certificateChanges(texts: Texts, now: number): Promise<Texts> {
  const [certificate] = certificatesIn(texts['tls.crt']);
  if (certificate !== undefined && !isDue(certificate, now)) return {};
  const { createDefaultCertificate } = await import('./issue.ts');
  const { cert, key } = await createDefaultCertificate({
    from: now - BACKDATED,
    until: now + CERTIFICATE_LIFE,
  });
  return { 'tls.crt': cert, 'tls.key': key };
}

function keyChanges(texts: Texts, now: number, { field, changed, bytes, every }: typeof TICKETS): Texts {
  const keys = (texts[field] ?? '').split('\n').filter((key) => Buffer.from(key, 'base64').length === bytes);
  if (keys.length === KEYS && Math.abs(now - Date.parse(texts[changed] ?? '')) < every) return {};
  const next = keys.slice(1 - KEYS);
  while (next.length < KEYS) next.push(randomBytes(bytes).toString('base64'));
  return { [field]: `${next.join('\n')}\n`, [changed]: new Date(now).toISOString() };
}

/** Keeps the Secret `<name>-https` up to date. HAProxy also serves without it, so a failure is only logged. */
export class HttpsSecretKeeper {
  readonly #secrets: InstallationSecrets;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #outage: Outage;

  constructor(secrets: InstallationSecrets, clock: Clock, log: Log) {
    this.#secrets = secrets;
    this.#clock = clock;
    this.#log = log;
    this.#outage = new Outage(clock);
  }

  /** Resolves when the signal aborts. */
  async repeat(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#clock.sleep(INTERVAL_MS, signal).then(
        () => this.attempt(signal),
        () => {},
      );
    }
  }

  /** Updates the Secret if due. Every replica may call this: the API server accepts only one of two concurrent writes. */
  async attempt(signal: AbortSignal): Promise<void> {
    try {
      const found = await this.#secrets.readHttps(signal);
      const { https } = found.objects;
      const texts = await httpsChanges(https ? textsOf(https) : {}, found.now);
      const keys = Object.keys(texts);
      if (keys.length === 0) await this.#secrets.own(found, signal);
      else if (await this.#secrets.write(found, { secret: 'https', texts }, signal)) {
        this.#log.info({ keys }, 'renewed the Secret for https');
      }
      this.#outage.end();
    } catch (error) {
      if (signal.aborted || !this.#outage.isNews((error as Error).name)) return;
      this.#log.warn({ err: error }, 'cannot renew the default certificate and the keys of session tickets');
    }
  }
}
