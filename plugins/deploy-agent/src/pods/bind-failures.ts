import { backoff } from '@haptic/core/tools';
import { MAIN_CONFIG, type Rendered } from '@haptic/core/contract';
import type { ApplyAnswer } from '@haptic/agent/protocol';

/** First back-off before a failed bind address is retried, milliseconds. A retry is harmless if the agent can test the bind first. */
const FIRST_MS = 10_000;
const LONGEST_MS = 5 * 60_000;
/** Backoff multiplier for addresses that the agent cannot test first: a failed bind stops HAProxy accepting connections for two seconds. */
const UNTESTED_TIMES = 12;

interface Failure {
  readonly count: number;
  readonly retryAt: number;
}

/** Addresses that one pod could not bind. Its plans leave them out until the next attempt is due. */
export class BindFailures {
  readonly #failures = new Map<string, Failure>();

  at(now: number): ReadonlySet<string> {
    return new Set([...this.#failures].flatMap(([address, { retryAt }]) => (now < retryAt ? [address] : [])));
  }

  /** Starts or extends the back-off of addresses. @param isTested True if the agent's test bind failed, not HAProxy's reload. */
  note(addresses: readonly string[], isTested: boolean, now: number): void {
    for (const address of addresses) {
      const count = (this.#failures.get(address)?.count ?? 0) + 1;
      const pause = backoff(count, { first: FIRST_MS, most: LONGEST_MS }) * (isTested ? 1 : UNTESTED_TIMES);
      this.#failures.set(address, { count, retryAt: now + pause });
    }
  }

  /** Clears the failures of addresses that the pod has bound successfully. */
  bound(addresses: readonly string[]): void {
    for (const address of addresses) this.#failures.delete(address);
  }
}

const PLACE = new RegExp(String.raw`\[(?:[^\]]*/)?${MAIN_CONFIG}:(\d+)\]`);

/** The addresses that HAProxy could not bind during a reload, if there is no other error. */
export function refusedBinds({ stage, message = '' }: ApplyAnswer, { plan, files }: Rendered): string[] {
  if (stage !== 'reload' || !message.includes('cannot bind')) return [];
  const lines = Buffer.from(files.read(MAIN_CONFIG)).toString('latin1').split('\n');
  const found = message.split('\n').flatMap((error) => {
    const number = PLACE.exec(error)?.[1];
    if (number === undefined) return [];
    const [word, address] = lines[Number(number) - 1]?.trim().split(/\s+/, 2) ?? [];
    const isBind = error.includes('cannot bind') && word === 'bind';
    return [plan.binds.find((bind) => isBind && bind.address === address)?.address];
  });
  return found.every((address) => address !== undefined) ? [...new Set(found)] : [];
}
