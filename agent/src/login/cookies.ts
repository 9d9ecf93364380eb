import { createCipheriv, createDecipheriv, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { Question } from './question.ts';

/** A browser keeps 4096 bytes of a cookie's name and value. */
const PART_BYTES = 3900;
const MOST_PARTS = 4;
const [NONCE_BYTES, TAG_BYTES] = [12, 16];

export interface Session {
  /** When the user signed in, and until when HAProxy accepts the cookie. Seconds since the epoch. */
  readonly since: number;
  readonly until: number;
  readonly claims: Readonly<Record<string, unknown>>;
  /** Set if claims may be missing. From then on, HAProxy asks for a new session before it refuses the user. */
  readonly retry?: number | undefined;
  readonly refreshToken?: string | undefined;
}

/**
 * The cookies of one login at one site. A session is `PAYLOAD.SIGNATURE.SEALED.`, cut into parts: oidc/step.lua checks the signature and
 * reads the payload, and only agents can open the sealed refresh token.
 */
export class Cookies {
  readonly #site: string;
  readonly #keys: readonly Buffer[];
  readonly #name: string;
  readonly #attributes: string;
  readonly #sent = new Map<string, string>();

  constructor({
    login,
    site,
    cookie,
  }: Pick<Question, 'site' | 'cookie'> & { readonly login: Pick<Question['login'], 'name' | 'keys'> }) {
    const isSecure = site.startsWith('https:');
    this.#site = site;
    this.#keys = login.keys.map((key) => Buffer.from(key, 'base64'));
    // With this prefix, browsers take the cookie from no other host of the domain.
    this.#name = (isSecure ? '__Host-' : '') + login.name;
    this.#attributes = `Path=/; HttpOnly; SameSite=Lax${isSecure ? '; Secure' : ''}`;
    for (const pair of cookie.split(';')) {
      const [, name = '', value = ''] = /^ *([^= ]+)=(.*)/.exec(pair) ?? [];
      if (name.startsWith(`${this.#name}.`)) this.#sent.set(name.slice(this.#name.length + 1), value);
    }
  }

  /** What follows the login's name in the names of the request's cookies. */
  get sent(): readonly string[] {
    return [...this.#sent.keys()].filter((suffix) => /^[\w-]+$/.test(suffix));
  }

  /** The session, even if it has expired. */
  session(): Session | undefined {
    const whole = Array.from({ length: MOST_PARTS }, (_, index) => this.#sent.get(String(index)) ?? '').join(
      '',
    );
    const [, payload, signature = '', sealed = ''] = /^([\w-]+)\.([\w-]{43})\.([\w-]*)\./.exec(whole) ?? [];
    const isRight = (key: Buffer) =>
      timingSafeEqual(Buffer.from(this.#signature(key, payload!)), Buffer.from(signature));
    if (payload === undefined || !this.#keys.some(isRight)) return undefined;
    const session = JSON.parse(Buffer.from(payload, 'base64url').toString()) as Session;
    return { ...session, refreshToken: this.#open(signature, sealed) };
  }

  /** The headers that replace the session, or undefined if it is too large. */
  setSession({ refreshToken, ...open }: Session, seconds: number): readonly string[] | undefined {
    const payload = Buffer.from(JSON.stringify(open)).toString('base64url');
    const signature = this.#signature(this.#keys[0]!, payload);
    const whole = `${payload}.${signature}.${refreshToken ? this.#seal(signature, refreshToken) : ''}.`;
    const parts = whole.match(new RegExp(`.{1,${PART_BYTES}}`, 'g'))!;
    if (parts.length > MOST_PARTS) return undefined;
    const stale = this.sent.filter((suffix) => /^\d$/.test(suffix) && Number(suffix) >= parts.length);
    return [...parts.map((part, index) => this.#set(String(index), part, seconds)), ...this.remove(stale)];
  }

  sealed(suffix: string): string | undefined {
    return this.#open(suffix, this.#sent.get(suffix) ?? '');
  }

  setSealed(suffix: string, text: string, seconds: number): string {
    return this.#set(suffix, this.#seal(suffix, text), seconds);
  }

  remove(suffixes: readonly string[]): readonly string[] {
    return suffixes.map((suffix) => this.#set(suffix, '', 0));
  }

  #set(suffix: string, value: string, seconds: number): string {
    return `${this.#name}.${suffix}=${value}; Max-Age=${seconds}; ${this.#attributes}`;
  }

  #signature(key: Buffer, payload: string): string {
    return createHmac('sha256', key).update(`${this.#site} ${payload}`).digest('base64url');
  }

  /** A key for one use at this site, so that no sealed text can stand in for another. */
  #sealingKey(key: Buffer, use: string): Buffer {
    return createHmac('sha256', key).update(`seal ${this.#site} ${use}`).digest();
  }

  #seal(use: string, text: string): string {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv('aes-256-gcm', this.#sealingKey(this.#keys[0]!, use), nonce);
    const hidden = Buffer.concat([cipher.update(text), cipher.final()]);
    return Buffer.concat([nonce, cipher.getAuthTag(), hidden]).toString('base64url');
  }

  #open(use: string, sealed: string): string | undefined {
    const bytes = Buffer.from(sealed, 'base64url');
    for (const key of bytes.length > NONCE_BYTES + TAG_BYTES ? this.#keys : []) {
      const decipher = createDecipheriv(
        'aes-256-gcm',
        this.#sealingKey(key, use),
        bytes.subarray(0, NONCE_BYTES),
      );
      decipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
      try {
        return Buffer.concat([
          decipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES)),
          decipher.final(),
        ]).toString();
      } catch {
        // Another key may fit.
      }
    }
    return undefined;
  }
}
