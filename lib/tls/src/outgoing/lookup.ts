import { lookup as systemLookup, type LookupAddress, type LookupOptions } from 'node:dns';
import type { LookupFunction } from 'node:net';
import type { AddressRules } from './addresses.ts';

/** Resolves host names; tests replace it. */
export type Lookup = (
  host: string,
  options: LookupOptions & { readonly all: true },
  done: (error: NodeJS.ErrnoException | null, addresses: LookupAddress[]) => void,
) => void;

/**
 * Resolves to allowed addresses only. The connection uses this lookup itself, so a DNS answer that changes between check and connect
 * gains nothing.
 */
export function guardedLookup(
  rules: AddressRules,
  forbidden: (message: string) => Error,
  lookup: Lookup = systemLookup,
): LookupFunction {
  return (host, options, done) => {
    lookup(host, { ...options, all: true }, (error, addresses) => {
      if (error !== null) return done(error, '', 0);
      const allowed = addresses.filter(({ address }) => rules.allows(address));
      const [first] = allowed;
      if (first === undefined) {
        const found = addresses.map(({ address }) => address).join(', ');
        return done(forbidden(`${host} is at ${found}, and no such address is in \`allowAddresses\``), '', 0);
      }
      if (options.all === true) return done(null, allowed);
      done(null, first.address, first.family);
    });
  };
}
