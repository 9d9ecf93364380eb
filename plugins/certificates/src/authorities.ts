import { Refused } from '@haptic/core/contract';
import { readAuthority, type Authority, type KeyPair } from './key-pair.ts';
import type { Texts } from './side-certificate.ts';

/** The CAs in the Secret `<name>-ca`. After a renewal the previous one signs until all agents and controllers trust the newest. */
export interface Authorities {
  readonly newest: Authority;
  readonly former: Authority | undefined;
}

interface ReadAuthorities {
  readonly newest: Authority | undefined;
  readonly former: Authority | undefined;
  /** Why there is no usable newest CA. */
  readonly problem: string;
}

export function readAuthorities(texts: Texts | undefined, now: number): ReadAuthorities {
  if (texts === undefined) return { newest: undefined, former: undefined, problem: 'it does not exist' };
  const newest = usable({ cert: texts['tls.crt'] ?? '', key: texts['tls.key'] ?? '' }, now);
  const former = usable({ cert: texts['former.crt'] ?? '', key: texts['former.key'] ?? '' }, now);
  return {
    newest: typeof newest === 'string' ? undefined : newest,
    former: typeof former === 'string' ? undefined : former,
    problem: typeof newest === 'string' ? newest : '',
  };
}

/** Returns the problem if the CA cannot sign. */
function usable(pair: KeyPair, now: number): Authority | string {
  try {
    return readAuthority(pair, now);
  } catch (error) {
    if (error instanceof Refused) return error.message;
    throw error;
  }
}

/** Data of the Secret; undefined removes a key. */
export function authorityTexts(
  newest: KeyPair,
  former?: KeyPair,
): Readonly<Record<string, string | undefined>> {
  return {
    'tls.crt': newest.cert,
    'tls.key': newest.key,
    'former.crt': former?.cert,
    'former.key': former?.key,
  };
}
