import type { KubeObject, ProposalAnswer } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { site } from '../render/sites.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { ingress } from '../support/objects.ts';
import { shippedController } from './shipped-controller.ts';

const LONG = { timeout: 120_000 };
const names = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}-${index}`);
const [LIVE, NEW] = [names('live', 10), names('new', 100)];

const authority = await CertificateAuthority.create('sites');
const pair = await authority.issue({ commonName: 'site', names: ['*.example.test'] });
const objects = [
  ...LIVE.flatMap((name) => site(name, { tls: true })),
  ...NEW.flatMap((name) => site(name).slice(1)),
  ...[...LIVE, ...NEW].map((name) => tlsSecret('default', name, pair)),
];
/** Of the crt-list, with that of the default certificate. */
const ALL_LINES = LIVE.length + 1;

interface Written {
  readonly host?: string;
  readonly path?: string;
  readonly service?: string;
  readonly secretName?: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

function siteIngress(
  name: string,
  { host = name, path = '/', service = name, secretName, annotations = {} }: Written = {},
): KubeObject {
  const own = `${host}.example.test`;
  const prefixed = Object.entries(annotations).map(
    ([key, value]) => [`haproxy-haptic.org/${key}`, value] as const,
  );
  return ingress(name, {
    namespace: 'default',
    annotations: Object.fromEntries(prefixed),
    host: own,
    paths: { [path]: service },
    spec: secretName ? { tls: [{ hosts: [own], secretName }] } : {},
  });
}

const snippet = (text: string): Written => ({ annotations: { 'backend-snippet': text } });

/** The messages of denials, by the index of the proposal. */
function denials(answers: readonly ProposalAnswer[]): Record<number, string> {
  return Object.fromEntries(
    answers.flatMap((answer, index) => (answer.allowed ? [] : [[index, answer.error.message]])),
  );
}

const containing = (text: string): unknown => expect.stringContaining(text);

forEachVersion(
  ({ binary }) => {
    test(
      'a hundred valid proposals share one complete check, and other validators see each by itself',
      LONG,
      async () => {
        const { propose } = await shippedController(binary, objects);
        const { answers, checks, shown } = await propose(
          NEW.map((name) => siteIngress(name, { secretName: name })),
        );
        expect(denials(answers)).toEqual({});
        expect(checks).toEqual([ALL_LINES + NEW.length]);
        const seen = shown.map(({ rendered }) =>
          Object.keys(rendered.plan.backends)
            .flatMap((name) => /new-\d+/.exec(name) ?? [])
            .join(),
        );
        expect(seen.toSorted()).toEqual(NEW.toSorted());
      },
    );
  },
  ['3.2', '3.4'],
);

forEachVersion(
  ({ binary }) => {
    test('proposals share a check although they have something in common', LONG, async () => {
      const { propose } = await shippedController(binary, objects);
      const kinds: Record<string, (name: string) => Written> = {
        'a new backend': () => ({ service: 'new-99' }),
        'a served backend': () => ({ service: 'live-0' }),
        'a wildcard certificate': () => ({ secretName: 'live-0' }),
        'a new host': (name) => ({ host: 'shop', path: `/${name}` }),
        'a served host': (name) => ({ host: 'live-0', path: `/${name}` }),
        'the first use of a feature': (name) => ({
          annotations: { 'request-headers-add': `X-Name: ${name}` },
        }),
        'a new profile': () => snippet('timeout server 3s'),
      };
      const counts: Record<string, number> = {};
      for (const [kind, written] of Object.entries(kinds)) {
        const { answers, checks } = await propose(
          NEW.slice(0, 6).map((name) => siteIngress(name, written(name))),
        );
        expect(denials(answers), kind).toEqual({});
        counts[kind] = checks.length;
      }
      expect(counts).toEqual(Object.fromEntries(Object.keys(kinds).map((kind) => [kind, 1])));
    });

    test(
      'of a hundred proposals, only the three invalid ones are denied, each with its own message',
      LONG,
      async () => {
        const { propose } = await shippedController(binary, objects);
        const among = (invalid: Record<number, Written>) =>
          propose(NEW.map((name, index) => siteIngress(name, invalid[index])));
        const { answers, checks } = await among({
          7: snippet('no-such-keyword'),
          40: snippet('balance wrongly'),
          93: { annotations: { 'timeout-request': 'soon' } },
        });
        const messages = denials(answers);
        expect(messages).toEqual({
          7: containing('no-such-keyword'),
          40: containing('balance'),
          93: containing('soon'),
        });
        expect(messages[7]).not.toContain('wrongly');
        expect(messages[40]).not.toContain('no-such-keyword');
        // The refused check, the search without certificates, and the check that admits.
        expect(checks).toEqual([ALL_LINES, 1, ALL_LINES]);
      },
    );

    test(
      'an error without a position is searched without certificates, and the others pass a complete check',
      LONG,
      async () => {
        const template = `{% for one in resources.ingresses.list() %}{% if one.metadata.name === "new-13" %}
{% backend {name: "odd", from: "base", servers: [], objects: [one]} %}
    errorfiles nowhere
{% endbackend %}{% endif %}{% endfor %}`;
        const { propose } = await shippedController(binary, objects, {
          templateSnippets: { 'section-odd': { template } },
        });
        const { answers, checks } = await propose(NEW.slice(0, 16).map((name) => siteIngress(name)));
        expect(denials(answers)).toEqual({ 13: containing('nowhere') });
        expect(checks).toEqual([ALL_LINES, ...Array<number>(8).fill(1), ALL_LINES]);
      },
    );

    test('no proposal masks the mistake of another', LONG, async () => {
      const { propose } = await shippedController(binary, objects);
      const invalid = snippet('no-such-keyword');
      const cases: Record<string, readonly [valid: KubeObject, invalid: KubeObject]> = {
        'it wins the host and path': [
          siteIngress('new-0', { host: 'shop' }),
          siteIngress('new-1', { host: 'shop', ...invalid }),
        ],
        'it is a later revision': [siteIngress('new-0'), siteIngress('new-0', invalid)],
        'it creates a backend that the other names': [
          siteIngress('new-0'),
          siteIngress('new-1', snippet('http-request deny if { nbsrv(default_new-0_80) eq 0 }')),
        ],
      };
      for (const [how, two] of Object.entries(cases)) {
        expect(Object.keys(denials((await propose(two)).answers)), how).toEqual(['1']);
        expect(Object.keys(denials((await propose(two.toReversed())).answers)), how).toEqual(['0']);
      }
    });

    test(
      'with the option, HAProxy loads only the default certificate and those that a proposal changes',
      LONG,
      async () => {
        const template = `{% for one in resources.ingresses.list() %}{% if one.metadata.name === "new-13" %}
{% crt "https", "default", "ciphers NO-SUCH-CIPHER", "odd.example.test" %}{% endif %}{% endfor %}`;
        const { propose } = await shippedController(binary, objects, {
          templateSnippets: { 'frontend-bind-tls-odd': { template } },
        });
        const linesFor = async (...proposed: readonly KubeObject[]) => {
          const { answers, checks, shown } = await propose(proposed, { skipUnchangedCertificates: true });
          expect(denials(answers)).toEqual({});
          for (const { rendered } of shown)
            expect(new TextDecoder().decode(rendered.files.read('crt-lists/https.txt'))).toContain('live-9');
          return checks;
        };
        expect(await linesFor(siteIngress('new-0'))).toEqual([1]);
        expect(await linesFor(siteIngress('new-0', { secretName: 'new-0' }))).toEqual([2]);
        expect(await linesFor(siteIngress('new-0', { secretName: 'live-3' }))).toEqual([2]);
        expect(
          await linesFor(...NEW.slice(0, 3).map((name) => siteIngress(name, { secretName: name }))),
        ).toEqual([4]);
        expect((await propose([siteIngress('new-0')])).checks).toEqual([ALL_LINES]);
        const refused = siteIngress('new-13');
        const [skipping, complete] = [
          await propose([refused], { skipUnchangedCertificates: true }),
          await propose([refused]),
        ];
        expect(skipping.checks).toEqual([2]);
        expect(denials(skipping.answers)).toEqual({ 0: containing('NO-SUCH') });
        expect(denials(skipping.answers)).toEqual(denials(complete.answers));
      },
    );

    test.each(['certs/default_live-5.pem', 'certs/'])(
      'with the option, a template may load %s by itself',
      LONG,
      async (path) => {
        const template = `{% section "own" %}\nfrontend own from base\n    bind 127.0.0.1:8444 ssl crt ${path}\n{% endsection %}`;
        const { propose } = await shippedController(binary, objects, {
          templateSnippets: { 'section-own': { template } },
        });
        expect(await propose([siteIngress('new-0')], { skipUnchangedCertificates: true })).toMatchObject({
          answers: [{ allowed: true }],
          checks: [1],
        });
      },
    );
  },
  ['3.4'],
);
