import type { Log } from '@haptic/core/contract';
import { Cookies, type Session } from './cookies.ts';
import { Issuer, nowInSeconds, reasonOf, refusalOf, refusesUser, type Attempt } from './issuer.ts';
import type { Answer, Question } from './question.ts';

/** A user has this many seconds to sign in, in this many tabs at once. */
const [ATTEMPT_SECONDS, MOST_ATTEMPTS] = [900, 4];
/** A longer target would not fit into the cookie of an attempt. */
const LONGEST_TARGET = 2000;
/** Requests of a login to its issuer. */
const MOST_AT_ONCE = 32;
/** Questions of a namespace. Its slow issuer must not take all connections from HAProxy, but one page may ask a hundred times. */
const MOST_WAITING = 128;
/** Requests with a refresh token that was just used get the same new session, since many issuers take a token only once. */
const [SHARED_MS, MOST_SHARED] = [10_000, 1000];

type Started = Attempt & { readonly target: string; readonly until: number };

const SIGN_IN_NEEDED: Answer = { status: 401, text: 'sign in first' };
const suffixOf = (state: string): string => `s${state.slice(0, 12)}`;

/** Signs users in and out, and renews their sessions. */
export class Flow {
  readonly #log: Log;
  readonly #running = new Map<string, number>();
  readonly #refreshes = new Map<string, Promise<Session | undefined>>();

  constructor(log: Log) {
    this.#log = log;
  }

  async answer(action: string, question: Question): Promise<Answer> {
    const [cookies, issuer] = [new Cookies(question), new Issuer(question.login, this.#log)];
    try {
      return await this.#counted(`namespace ${question.login.namespace}`, MOST_WAITING, async () => {
        if (action === 'callback') return await this.#finish(question, cookies, issuer);
        if (action === 'sign_out') return await this.#signOut(question, cookies, issuer);
        return (
          (await this.#refresh(question, cookies, issuer)) ?? (await this.#start(question, cookies, issuer))
        );
      });
    } catch (error) {
      this.#failed(question, error);
      const refusal = refusalOf(error);
      if (refusal !== undefined && action === 'callback')
        return { status: refusesUser(error) ? 403 : 502, text: `the issuer has refused: ${refusal}` };
      return { status: 502, text: 'the issuer gives no valid answer' };
    }
  }

  async #start({ base, path, uri, navigates }: Question, cookies: Cookies, issuer: Issuer): Promise<Answer> {
    if (!navigates) return SIGN_IN_NEEDED;
    const { attempt, location } = await issuer.start(`${base}${path}/callback`);
    const target = base + (JSON.stringify(uri).length > LONGEST_TARGET ? '/' : uri);
    const started: Started = { ...attempt, target, until: nowInSeconds() + ATTEMPT_SECONDS };
    // Browsers send the oldest cookie first.
    const oldest = cookies.sent.filter((suffix) => suffix.startsWith('s')).slice(-20, 1 - MOST_ATTEMPTS);
    const own = cookies.setSealed(suffixOf(attempt.state), JSON.stringify(started), ATTEMPT_SECONDS);
    return { status: 302, location, cookies: [own, ...cookies.remove(oldest)] };
  }

  async #finish(question: Question, cookies: Cookies, issuer: Issuer): Promise<Answer> {
    const query = new URLSearchParams(question.uri.replace(/^[^?]*/, ''));
    const state = query.get('state') ?? '';
    const started = JSON.parse(cookies.sealed(suffixOf(state)) ?? 'null') as Started | null;
    if (started?.state !== state || started.until < nowInSeconds()) {
      // The user has gone back in the browser, or has signed in in another of many tabs.
      if ((cookies.session()?.until ?? 0) > nowInSeconds())
        return { status: 302, location: question.base + question.path.replace(/[^/]*$/, '') };
      return {
        status: 400,
        text: 'this sign-in has expired, or another browser has started it; open the page again',
      };
    }
    const session = await this.#limited(question, () => issuer.finish(started, query));
    const answer = this.#withSession(question, cookies, session, { status: 302, location: started.target });
    return { ...answer, cookies: [...(answer.cookies ?? []), ...cookies.remove([suffixOf(state)])] };
  }

  async #refresh(question: Question, cookies: Cookies, issuer: Issuer): Promise<Answer | undefined> {
    const { login, site, base, uri } = question;
    const session = cookies.session();
    if (!session?.refreshToken || nowInSeconds() >= session.since + login.lifetime) return undefined;
    const key = `${login.name} ${site} ${session.until} ${session.retry} ${session.refreshToken}`;
    let renewal = this.#refreshes.get(key);
    if (renewal === undefined) {
      renewal = this.#limited(question, () => issuer.refresh(session));
      const forget = (): void => void this.#refreshes.delete(key);
      if (this.#refreshes.size < MOST_SHARED) this.#refreshes.set(key, renewal);
      renewal.then(() => setTimeout(forget, SHARED_MS).unref(), forget);
    }
    const renewed = await renewal;
    // 307 makes the client repeat its request, with method and body.
    return renewed && this.#withSession(question, cookies, renewed, { status: 307, location: base + uri });
  }

  async #signOut(question: Question, cookies: Cookies, issuer: Issuer): Promise<Answer> {
    const token = cookies.session()?.refreshToken;
    if (token)
      await this.#limited(question, () => issuer.revoke(token)).catch((error: unknown) =>
        this.#failed(question, error),
      );
    const [location, removals] = [issuer.signOutUrl(), cookies.remove(cookies.sent.slice(0, 20))];
    return {
      ...(location ? { status: 302, location } : { status: 200, text: 'signed out' }),
      cookies: removals,
    };
  }

  #withSession({ login }: Question, cookies: Cookies, session: Session, answer: Answer): Answer {
    const seconds = session.since + login.lifetime - nowInSeconds();
    // Some issuers put the whole image into this claim.
    const withoutPicture = { ...session, claims: { ...session.claims, picture: undefined } };
    const set = cookies.setSession(session, seconds) ?? cookies.setSession(withoutPicture, seconds);
    return set
      ? { ...answer, cookies: set }
      : { status: 502, text: 'the claims of this user do not fit into the cookies' };
  }

  #limited<T>({ login }: Question, work: () => Promise<T>): Promise<T> {
    return this.#counted(login.name, MOST_AT_ONCE, work);
  }

  async #counted<T>(name: string, most: number, work: () => Promise<T>): Promise<T> {
    const count = (change: number): void => {
      const now = (this.#running.get(name) ?? 0) + change;
      if (now === 0) this.#running.delete(name);
      else this.#running.set(name, now);
    };
    if (this.#running.get(name) === most) throw new Error(`${most} requests wait for the issuer already`);
    count(1);
    return await work().finally(() => count(-1));
  }

  #failed({ login, site }: Question, error: unknown): void {
    this.#log.warn(
      { site, issuer: login.server.issuer, why: reasonOf(error) },
      'a request to an issuer failed',
    );
  }
}
