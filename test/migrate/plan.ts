import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { memoryLog } from '@haptic/core/testing';
import { planMigration, type Migration, type MigrationOptions } from '../../lib/migrate/src/migration.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { ingress as ingressObject } from '../support/objects.ts';

export const applications = join(import.meta.dirname, '../data/migrate');
export const NGINX = 'nginx.ingress.kubernetes.io/';

export async function folderOf(objects: readonly object[]): Promise<string> {
  const dir = await tempDir();
  await writeFile(join(dir, 'all.yaml'), objects.map((one) => JSON.stringify(one)).join('\n---\n'));
  return dir;
}

/** The options of `haptic migrate` without flags. */
export const options = (given: Partial<MigrationOptions>): MigrationOptions => ({
  to: 'ingress',
  toClass: 'haptic',
  gateway: { namespace: 'haptic', name: 'main' },
  requests: false,
  log: memoryLog(),
  signal: new AbortController().signal,
  progress() {},
  ...given,
});

/** `haptic migrate` in this process, on a folder or on objects. */
export async function plan(
  input: string | readonly object[],
  given: Partial<MigrationOptions> = {},
): Promise<Migration> {
  return planMigration(
    options({ resources: [typeof input === 'string' ? input : await folderOf(input)], ...given }),
  );
}

/** An Ingress of the class nginx, with a path for each Service. */
export function ingress(
  name: string,
  annotations: object = {},
  { host = `${name}.test`, services = ['app'], tls = false } = {},
): object {
  const paths = Object.fromEntries(services.map((service) => [`/${service}`, service]));
  const spec = { ingressClassName: 'nginx', ...(tls && { tls: [{ hosts: [host], secretName: name }] }) };
  return ingressObject(name, { annotations, host, paths, spec });
}
