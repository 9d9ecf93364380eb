import { isIP } from 'node:net';
import { guardedLookup, type AddressRules, type Lookup } from '@haptic/tls';
import { buildConnector } from 'undici';
import { forbidden } from './failure.ts';

export type { Lookup };

/** Connects to allowed addresses only. */
export function guardedConnector(
  rules: AddressRules,
  { timeoutMs, lookup }: { readonly timeoutMs: number; readonly lookup?: Lookup | undefined },
): buildConnector.connector {
  const connect = buildConnector({
    timeout: timeoutMs,
    allowH2: false,
    lookup: guardedLookup(rules, forbidden, lookup),
  });
  return (options, done) => {
    // Check IP literals here: Node.js skips the DNS lookup for them, and so also its address check.
    const address = options.hostname.replace(/^\[|\]$/g, '');
    if (isIP(address) !== 0 && !rules.allows(address)) {
      return done(forbidden(`the address ${address} is not in \`allowAddresses\``), null);
    }
    connect(options, done);
  };
}
