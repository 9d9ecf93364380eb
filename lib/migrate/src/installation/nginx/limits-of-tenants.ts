import type { KubeObject } from '@haptic/core/contract';
import { became, differs, setting, unneeded, weakened, type Entry } from '../carried.ts';
import { isTrue, table, type OldSettings } from '../old-settings.ts';
import { either } from './forms.ts';

// What the old installation keeps Ingresses from doing, also by default. None of it may take effect unnoticed after the move.

export type Ingresses = readonly { readonly object: KubeObject }[];

const NGINX = 'nginx.ingress.kubernetes.io/';

const SNIPPETS = ['configuration', 'server', 'auth', 'modsecurity', 'stream'].map(
  (name) => `${name}-snippet`,
);
/** The annotations whose risk ingress-nginx calls high. */
const RISKY =
  `auth-signin auth-tls-error-page auth-tls-match-cn auth-url mirror-host mirror-target modsecurity-transaction-id
  proxy-ssl-name server-alias upstream-hash-by`.split(/\s+/);

const refusing = (names: readonly string[]) =>
  setting(
    'annotations.refused',
    names.map((name) => NGINX + name),
  );

/** The snippets of these Ingresses, under the prefix that the old controller reads. */
export function snippetsOf(old: OldSettings, ingresses: Ingresses): string[] {
  return SNIPPETS.flatMap((name) => valuesOf(name, old, ingresses));
}

function valuesOf(name: string, old: OldSettings, ingresses: Ingresses): string[] {
  const prefix = old.flag('annotations-prefix') ? `${old.flag('annotations-prefix')}/` : NGINX;
  return ingresses.flatMap(({ object }) => object.metadata.annotations?.[prefix + name] || []);
}

export const TENANT_KEYS = table({
  'allow-snippet-annotations': either(became('translations of snippets'), refusing(SNIPPETS)),
  'allow-cross-namespace-resources': (value) => setting('annotations.crossNamespace', isTrue(value)),
  'annotations-risk-level'(value) {
    if (/^critical$/i.test(value)) return unneeded('it forbids nothing');
    if (/^high$/i.test(value)) return refusing(SNIPPETS);
    const carried = refusing([...SNIPPETS, ...RISKY]);
    if (/^medium$/i.test(value)) return carried;
    return {
      ...carried,
      ...weakened('list the annotations of medium risk in settings.annotations.refused, too'),
    };
  },
  'annotation-value-word-blocklist strict-validate-path-type global-allowed-response-headers enable-snippet-directives':
    unneeded('no annotation becomes text of the configuration'),
});

/** What is off because no key or flag switches it on. */
export function offByDefault(old: OldSettings, ingresses: Ingresses): Entry[] {
  return [...snippetEntries(old, ingresses), ...passthroughEntries(old, ingresses)];
}

/** Since 1.9, snippets are off unless the ConfigMap allows them. Of an unknown version, Ingresses with snippets show that they are on. */
function snippetEntries(old: OldSettings, ingresses: Ingresses): Entry[] {
  if (old.installation.configMap === undefined || old.text('allow-snippet-annotations') !== '') return [];
  const areUsed = snippetsOf(old, ingresses).length > 0;
  if (old.minorVersion === undefined ? areUsed : old.minorVersion < 9) return [];
  const carried = areUsed
    ? differs(
        'the snippets of Ingresses are off today, and take effect with HAPTIC; settings.annotations.refused forbids them',
      )
    : refusing(SNIPPETS);
  return [{ name: 'allow-snippet-annotations', value: 'false (default)', ...carried }];
}

export const NO_PASSTHROUGH = setting('annotations.ignored', [`${NGINX}ssl-passthrough`]);

function passthroughEntries(old: OldSettings, ingresses: Ingresses): Entry[] {
  const name = '--enable-ssl-passthrough';
  if (old.flag(name.slice(2)) !== '') return [];
  if (old.installation.workload) return [{ name, value: 'false (default)', ...NO_PASSTHROUGH }];
  if (!valuesOf('ssl-passthrough', old, ingresses).some(isTrue)) return [];
  const message =
    'the flags were not read. Without this one, ssl-passthrough has no effect today; then list it in settings.annotations.ignored';
  return [{ name, value: '', ...differs(message) }];
}
