export { clientTlsOptions } from './client-options.ts';
export {
  hasName,
  parseCredentials,
  readCredentials,
  sameAuthorities,
  type CredentialFiles,
  type Credentials,
} from './credentials.ts';
export {
  FollowedCredentials,
  type CredentialsListener,
  type FollowedOptions,
} from './followed-credentials.ts';
export { AddressRules, parseCidr } from './outgoing/addresses.ts';
export { HostRules, isHostPattern } from './outgoing/hosts.ts';
export { guardedLookup, type Lookup } from './outgoing/lookup.ts';
