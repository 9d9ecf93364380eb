import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { main } from '@haptic/cli';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { random } from '../e2e/leaks.ts';
import { documents, endpoints, ingress, service } from '../support/yaml-objects.ts';
import { site } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';

const MARKUP = '<img src=x>\u001b[2J';

/** Prints values of a Secret into a secret section, a secret map, a file, and carelessly into a plain map. */
const CONFIG = `apiVersion: haproxy-haptic.org/v1alpha1
kind: HAProxyTemplateConfig
metadata: { name: mine }
spec:
  maps:
    tokens: { match: str, value: str, layer: leaf, secret: true }
    careless: { match: str, value: str, layer: leaf }
  templateSnippets:
    section-mine:
      template: |
        {% for secret in resources.certificates.list().filter(one => one.data.token) %}
        {% set token = b64decode(secret.data.token) %}
        {% entry "tokens", token.toUpperCase(), "yes" %}
        {% entry "careless", token, token %}
        {% do files.put("file", "token", token.toUpperCase()) %}
        {% section "userlist mine", [], {secret: true} %}
        userlist mine
            user ann insecure-password {{ token.toUpperCase() }}
        {% endsection %}
        {% endfor %}
        {% for app in ingress.ingresses.filter(one => one.annotations.refuse) %}
        {% section "backend refused", app.object %}
        backend refused from base
            {% do fail(app.annotations.refuse) %}
        {% endsection %}
        {% endfor %}
`;

const GUARDED = [
  ['staff', 'auth-secret', 'staff'],
  ['vault', 'client-ca-secret', 'staff'],
  ['tunnel', 'ssl-passthrough', 'true'],
] as const;

function annotated(text: string, annotations: object): string {
  return text.replace('spec:', `  annotations: ${JSON.stringify(annotations)}\nspec:`);
}

/** Folders with healthy hosts and the usual mistakes. */
export async function shop() {
  const own = await site();
  const config = await tempDir();
  await writeFile(join(config, 'config.yaml'), CONFIG);
  const authority = await CertificateAuthority.create('shop');
  const pair = await authority.issue({
    commonName: 'secure',
    names: ['secure.example'],
    notAfter: new Date(Date.now() + 3.5 * 86_400_000),
  });
  const token = random();
  const secret = tlsSecret('default', 'secure', pair);
  await own.write('secret.json', JSON.stringify({ ...secret, stringData: { token } }));
  await own.write(
    'secure.yaml',
    `${ingress('secure', 'secure.example', { '/': 'app' })}  tls: [{ hosts: [secure.example], secretName: secure }]\n`,
  );
  await own.write(
    'shop.yaml',
    documents(
      service('idle'),
      ingress('shop', 'shop.example', { '/cart': 'app', '/idle': 'idle', '/typo': 'ap', '/dead': 'dead' }),
    ),
  );
  const hash = `{SHA}${createHash('sha1').update(random()).digest('base64')}`;
  const stringData = { auth: `ann:${hash}`, 'ca.crt': authority.pair.cert };
  await own.write(
    'staff.json',
    JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'staff' }, stringData }),
  );
  for (const [name, key, value] of GUARDED) {
    await own.write(
      `${name}.yaml`,
      annotated(ingress(name, `${name}.example`, { '/': 'app' }), { [`haproxy-haptic.org/${key}`]: value }),
    );
  }
  await own.write('dead.yaml', documents(service('dead'), endpoints('dead', await freePort())));
  await own.write('lost.yaml', ingress('lost', 'lost.example', { '/': 'app' }).replace('haptic', 'haptik'));
  return { ...own, config, pair, secrets: { token, hash, transformed: token.toUpperCase(), key: pair.key } };
}

export const REFUSED = annotated(ingress('refused', 'refused.example', { '/': 'app' }), { refuse: MARKUP });

/** Runs a command line in this process. */
export async function command(
  ...args: readonly string[]
): Promise<{ code: unknown; out: string; err: string }> {
  const printed = { out: '', err: '' };
  await main(args, {
    out: (text) => void (printed.out += `${text}\n`),
    err: (text) => void (printed.err += `${text}\n`),
    style: (_tone, text) => text,
  });
  const code = process.exitCode;
  process.exitCode = undefined;
  return { code, ...printed };
}
