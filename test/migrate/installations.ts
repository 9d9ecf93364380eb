import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { partsOf, type Report } from '../../lib/migrate/src/report.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { ingress, kubeObject } from '../support/objects.ts';
import { NGINX } from './plan.ts';

export const site = (name: string, annotations: object = {}, ingressClassName = 'nginx', spec: object = {}) =>
  ingress(name, { namespace: 'shop', service: 'web', annotations, spec: { ingressClassName, ...spec } });

export const release = (values: object, name = 'ingress-nginx') =>
  kubeObject(
    'helm.toolkit.fluxcd.io/v2',
    'HelmRelease',
    name,
    { spec: { chart: { spec: { chart: 'ingress-nginx' } }, values } },
    { namespace: 'edge' },
  );

export const verdicts = ({ ingresses }: Report) =>
  Object.fromEntries(ingresses.map(({ name, verdict }) => [name, verdict]));
export const itemsOf = (report: Report) =>
  Object.fromEntries(partsOf(report).flatMap(({ items }) => items.map((item) => [item.name, item])));

export async function folder(files: Readonly<Record<string, string>>): Promise<string> {
  const dir = await tempDir();
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(dir, name)), { recursive: true });
    await writeFile(join(dir, name), content);
  }
  return dir;
}

/** Annotations under a prefix. */
export const nginx = (annotations: Record<string, string>, prefix = NGINX): Record<string, string> =>
  Object.fromEntries(Object.entries(annotations).map(([name, value]) => [prefix + name, value]));

/** A Deployment of ingress-nginx in the namespace `edge`. */
export function deployment(args: readonly string[], name = 'edge') {
  const labels = { app: name };
  const containers = [{ name, image: 'registry.test/ingress-nginx/controller:v1.15.1', args }];
  const spec = {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  };
  return kubeObject('apps/v1', 'Deployment', name, { spec }, { namespace: 'edge' });
}
