import type { KubeObject } from '@haptic/core/contract';
import { CertificateAuthority } from '../../../test/cluster/certificates.ts';
import { site } from '../../../test/render/sites.ts';
import { sliceObject } from '../../../test/routing/rules.ts';
import { tlsSecret } from '../../../test/routing/tls-secrets.ts';
import type { HaproxyMinor } from '../../haproxy/index.ts';

interface BenchCase {
  readonly name: string;
  readonly rounds: number;
  /** Changes a site that no round has changed before. Afterwards `site` has the certificate, or else the origin. */
  change(
    name: string,
    origin: number,
    round: number,
  ): { readonly objects: KubeObject[]; readonly site: string; readonly certificate?: string };
}

/** Cases that share a pod. */
export interface Group {
  readonly version: HaproxyMinor;
  /** Default numbers of sites. */
  readonly sizes: readonly number[];
  readonly objects: (name: string, origin: number) => KubeObject[];
  readonly cases: readonly BenchCase[];
}

const namespace = 'default';
const authority = await CertificateAuthority.create('bench');
const issue = () => authority.issue({ commonName: 'site', names: ['*.example.test'] });
// Creating a key for each site would take longer than the bench.
const pairs = await Promise.all(Array.from({ length: 4 }, issue));
const secret = (name: string, pair: number): KubeObject => tlsSecret(namespace, name, pairs[pair]!);

const slice = (name: string, origin: number): KubeObject => ({
  ...sliceObject({ namespace, name }, origin),
  endpoints: [{ addresses: ['127.0.0.1'], targetRef: { kind: 'Pod', name: `${name}-${origin}` } }],
});
const plain = (name: string, origin: number, tls = false): KubeObject[] =>
  site(name, { tls }).map((object) => (object.kind === 'EndpointSlice' ? slice(name, origin) : object));

const server: BenchCase = {
  name: 'replaced server',
  rounds: 40,
  change: (name, origin) => ({ objects: [slice(name, origin)], site: name }),
};

const added: BenchCase = {
  name: 'new site',
  rounds: 30,
  change: (name, origin) => ({ objects: plain(`${name}-new`, origin), site: `${name}-new` }),
};

const renewals = (version: HaproxyMinor): Group => ({
  version,
  sizes: [3_000],
  objects: (name, origin) => [...plain(name, origin, true), secret(name, 0)],
  cases: [
    {
      name: 'one certificate',
      rounds: 20,
      change: (name) => ({ objects: [secret(name, 1)], site: name, certificate: pairs[1]!.cert }),
    },
    {
      name: '100 certificates',
      rounds: 7,
      change: (_name, _origin, round) => ({
        objects: Array.from({ length: 100 }, (_, at) => secret(`app-${at}`, 2 + (round % 2))),
        // Certificates are renewed in the order of their names.
        site: 'app-99',
        certificate: pairs[2 + (round % 2)]!.cert,
      }),
    },
  ],
});

export const groups: Readonly<Record<string, Group>> = {
  'sites-3.4': { version: '3.4', sizes: [300, 3_000, 10_000], objects: plain, cases: [server, added] },
  'sites-3.2': { version: '3.2', sizes: [10_000], objects: plain, cases: [added] },
  'tls-3.4': renewals('3.4'),
  'tls-3.2': renewals('3.2'),
  'tls-3.0': renewals('3.0'),
};
