import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import { root } from '../e2e/haptic-process.ts';
import { ingress } from '../support/yaml-objects.ts';

export const example = (ending: string): string => join(root, `examples/plugins/bearer-token.${ending}`);

/** Copies the example into a folder, and returns the flags that load it after these other plugins. */
export async function exampleFlags(folder: string, ...others: readonly string[]): Promise<readonly string[]> {
  for (const ending of ['mjs', 'lua']) await cp(example(ending), join(folder, `bearer-token.${ending}`));
  await writeFile(
    join(folder, 'haptic.config.yaml'),
    JSON.stringify({ plugins: [...others, './bearer-token.mjs'].map((use) => ({ use })) }),
  );
  await mkdir(join(folder, 'config'));
  const spec = parse(await readFile(example('yaml'), 'utf8')) as object;
  const config = {
    apiVersion: 'haproxy-haptic.org/v1alpha1',
    kind: 'HAProxyTemplateConfig',
    metadata: { name: 'own' },
    spec,
  };
  await writeFile(join(folder, 'config/config.json'), JSON.stringify(config));
  return [`--host-config=${join(folder, 'haptic.config.yaml')}`, `--config=${join(folder, 'config')}`];
}

export const secret = (token: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'clients', namespace: 'default' },
    data: { ci: btoa(token) },
  });

/** An Ingress whose `/admin` needs a token of the Secret `clients`. */
export function guarded(name: string, host: string, more: object = {}): string {
  const object = parse(ingress(name, host, { '/admin': 'app' })) as { metadata: object };
  const annotations = { 'haproxy-haptic.org/bearer-token-secret': 'clients', ...more };
  return JSON.stringify({ ...object, metadata: { ...object.metadata, annotations } });
}
