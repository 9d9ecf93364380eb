import { compareText, Input, lastResult, ListInput, NONE, type List } from '@haptic/collections';
import { filePath } from '@haptic/core/contract';
import { unsignedCertificate } from '../../../certificates/self-signed.ts';
import type { PreparedRoute } from '../../../match/prepared-route.ts';
import { digest } from '../../../model/digest.ts';
import type { MapEntry } from '../../../model/map-entry.ts';
import { discoveryUrl, endpointOf, type Fetch, type Problem } from '../../discovery.ts';
import { FetchedSources, usesOf, type Failure } from '../../fetched-sources.ts';
import type { Jwt } from '../../model.ts';
import { keySetId } from './index.ts';
import { readKeys } from './keys.ts';

/** The entry of a set of keys in `features.map`, and the files of these keys by name. */
interface KeySet {
  readonly entry: MapEntry;
  readonly files: readonly MapEntry[];
}

/** The public keys of all routes with `jwt`. Those from URLs are read from the contents of each render. */
export class KeySets {
  readonly entries: List<MapEntry>;
  /** Sorted, because they become lines of haproxy.cfg. */
  readonly files: List<MapEntry>;
  readonly fetched: FetchedSources<Jwt, KeySet>;
  readonly #asCertificates = new Input<boolean>();
  readonly #fromUrls = new ListInput<KeySet>();

  constructor(routes: List<PreparedRoute>) {
    const uses = routes.flatMap((route) =>
      usesOf(route, ({ jwt }) => (jwt?.sharedSecrets ? undefined : jwt), keySetId),
    );
    this.fetched = new FetchedSources(
      uses.filter(({ value }) => value.keys === undefined),
      ({ id }) => id,
      () => this.#reader(),
    );
    const sets = uses
      .filter(({ value }) => value.keys !== undefined)
      .unique(({ id }) => id)
      .map(({ id, value }) => keySet(id, value.keys!, this.#asCertificates.value))
      .filter((set): set is KeySet => 'entry' in set)
      .concat(this.#fromUrls);
    this.entries = sets.map(({ entry }) => entry);
    this.files = sets
      .flatMap(({ files }) => files)
      .unique(({ key }) => key)
      .toSorted((a, b) => compareText(a.key, b.key));
  }

  /** @param asCertificates Whether HAProxy takes new keys at run time, which it does only in that form. */
  update(fetch: Fetch, asCertificates: boolean): void {
    this.#asCertificates.set(asCertificates);
    this.#fromUrls.set(this.fetched.read(fetch));
  }

  #reader(): (jwt: Jwt, fetch: Fetch) => KeySet | Failure<KeySet> {
    const [parse, locate] = [lastResult(keySet), lastResult(endpointOf)];
    const discover = (issuer: string, fetch: Fetch): string | Problem => {
      const document = fetch(discoveryUrl(issuer), 'issuer');
      return typeof document === 'string' ? locate(issuer, document, 'jwks_uri') : document;
    };
    return (jwt, fetch) => {
      const url = jwt.jwksUrl ?? discover(jwt.issuer!, fetch);
      const text = typeof url === 'string' ? fetch(url, 'keys') : url;
      return typeof text === 'string' ? parse(keySetId(jwt), text, this.#asCertificates.value) : text;
    };
  }
}

function keySet(id: string, text: string, asCertificates: boolean): KeySet | Failure<KeySet> {
  const read = readKeys(text);
  if ('problem' in read) {
    // A map takes a new value at once, but loses an entry only when running requests have had time to end.
    const instead = { entry: Object.freeze({ key: id, value: '-', objects: NONE }), files: NONE };
    return { problem: `the keys for its tokens are unusable: ${read.problem}`, instead };
  }
  const files = read.keys.map(({ key }): MapEntry => {
    const pem = asCertificates
      ? unsignedCertificate(key)
      : String(key.export({ type: 'spki', format: 'pem' }));
    // The name is a digest of the key, so no name ever stands for the key of another issuer.
    return Object.freeze({
      key: asCertificates ? digest(pem) : `jwt-${digest(pem)}.pem`,
      value: pem,
      objects: NONE,
    });
  });
  const listed = read.keys.map(
    ({ id: kid, algorithms }, index) =>
      `${kid}:${algorithms.join()}:${filePath(asCertificates ? 'token-key' : 'file', files[index]!.key)}`,
  );
  return { entry: Object.freeze({ key: id, value: listed.join('|'), objects: NONE }), files };
}
