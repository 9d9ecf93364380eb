import type { KubeObject } from '@haptic/core/contract';
import { parse } from 'yaml';
import type { KeyPair } from '../cluster/certificates.ts';
import { place, up } from '../e2e/haptic-process.ts';
import { ingress } from '../support/yaml-objects.ts';
import { renameIntoPlace, site } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { handshake } from '../routing/tls-client.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';

export const soon = { deadlineMs: 30_000 };

export const secret = (name: string, pair: KeyPair): KubeObject => tlsSecret('default', name, pair);

/** An Ingress for `NAME.test` with the Secret `NAME`. */
export function secureIngress(
  name: string,
  annotations: Record<string, string> = {},
  service = 'app',
): KubeObject {
  const plain = parse(ingress(name, `${name}.test`, { '/': service })) as KubeObject;
  const spec = { ...(plain['spec'] as object), tls: [{ secretName: name }] };
  return { ...plain, metadata: { ...plain.metadata, annotations }, spec };
}

interface SecureUpOptions {
  readonly objects?: readonly KubeObject[];
  readonly ssl?: object;
  readonly env?: NodeJS.ProcessEnv;
  readonly args?: readonly string[];
}

/** Starts `haptic up` with https on a folder that has the Service `app`. */
export async function secureUp(
  haproxy: string,
  { objects = [], ssl = {}, env, args: more = [] }: SecureUpOptions = {},
) {
  const [{ dir }, config, port, at] = await Promise.all([site(), tempDir(), freePort(), place()]);
  const put = async (...changed: readonly KubeObject[]): Promise<void> => {
    for (const object of changed) {
      await renameIntoPlace(dir, `${object.kind}-${object.metadata.name}.json`, JSON.stringify(object));
    }
  };
  await put(...objects);
  const head = {
    apiVersion: 'haproxy-haptic.org/v1alpha1',
    kind: 'HAProxyTemplateConfig',
    metadata: { name: 'tls' },
  };
  await renameIntoPlace(config, 'config.yaml', JSON.stringify({ ...head, spec: { settings: { ssl } } }));
  const args = [`--https-port=${port}`, `--config=${config}`, ...more];
  const run = await up({ haproxy, resources: [dir], args, at: { ...at, env: { ...at.env, ...env } } });
  const certificateOf = async (host: string): Promise<string> => (await handshake(port, host)).certificate;
  return {
    run,
    dir,
    port,
    put,
    certificateOf,
    untilServed: (host: string, name: string) =>
      until(async () => (await certificateOf(host)) === name, {
        ...soon,
        what: `${host} has the certificate ${name}`,
      }),
    untilLogged: (text: string) => until(() => run.stderr().includes(text), { ...soon, what: text }),
    /** The applies since the start that were no change at run time. */
    reloads: () => run.events().filter(({ event, result }) => event === 'applied' && result !== 'runtime'),
  };
}

/** The Secret `default/https` with these texts. */
export function sharedSecret(texts: Readonly<Record<string, string>>): KubeObject {
  const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, btoa(text)]));
  return { ...secret('https', { cert: '', key: '' }), data };
}
