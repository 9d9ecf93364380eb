import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describeRef, type PlannedEvent } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { haptic, up } from './haptic-process.ts';
import { documents, ingress, ingressClass, service } from '../support/yaml-objects.ts';
import { answer } from './site.ts';

const endpoints = `apiVersion: v1
kind: Endpoints
metadata: { name: web, namespace: default }
subsets: [{ addresses: [{ ip: 127.0.0.1 }], ports: [{ port: 8080 }] }]
`;

const config = `apiVersion: haproxy-haptic.org/v1alpha1
kind: HAProxyTemplateConfig
metadata: { name: own }
spec:
  templateSnippets:
    frontend-befor-mine: { template: 'http-request deny' }
`;

/** Each object that is not served, or not as its author means, with a part of the message. */
const wanted = [
  ['Ingress default/nginx', 'ClassMissing', 'there is no IngressClass "nginx"'],
  ['Ingress default/star', 'PathIsLiteral', 'a path "/" of type Prefix'],
  ['Service default/web', 'NoEndpoints', 'Endpoints objects are not read'],
  ['HAProxyTemplateConfig own', 'SnippetUnused', '"frontend-befor-mine"'],
] as const;

async function folders(): Promise<{ readonly resources: string; readonly config: string }> {
  const [resources, own] = [await tempDir(), await tempDir()];
  const foreign = ingress('nginx', 'nginx.example', { '/': 'web' }).replace('haptic', 'nginx');
  const star = ingress('star', 'star.example', { '/*': 'web' });
  await writeFile(
    join(resources, 'a.yaml'),
    documents(ingressClass, foreign, star, service('web'), endpoints),
  );
  await writeFile(join(own, 'config.yaml'), config);
  return { resources, config: own };
}

forEachVersion(
  ({ binary }) => {
    test('render says which objects are not served, and what to do', async () => {
      const { resources, config: own } = await folders();
      const out = join(await tempDir(), 'out');
      const args = [
        'render',
        `--haproxy=${binary}`,
        `--resources=${resources}`,
        `--config=${own}`,
        `--out=${out}`,
      ];
      const { exitCode, stdout, stderr } = await haptic([...args, '--output=json']);
      expect([exitCode, stderr]).toEqual([0, '']);
      const { warnings } = JSON.parse(stdout) as { readonly warnings: readonly PlannedEvent[] };
      expect(warnings.map(({ object, reason }) => `${describeRef(object)} ${reason}`).toSorted()).toEqual(
        wanted.map(([object, reason]) => `${object} ${reason}`).toSorted(),
      );
      const text = (await haptic(args)).stderr;
      for (const [object, reason, message] of wanted) {
        expect(text).toContain(`warning: ${object}: ${reason}`);
        expect(text).toContain(message);
      }
    });

    test('up says it once, and so does /debug/events', async () => {
      const { resources, config: own } = await folders();
      const run = await up({
        haproxy: binary,
        resources: [resources],
        args: [`--config=${own}`, '--log-level=info'],
      });
      const said = (): readonly string[] =>
        run
          .log()
          .filter(({ reason }) => reason !== undefined)
          .map(({ msg }) => msg);
      await until(() => said().length >= wanted.length, { what: 'the warnings are logged' });
      await writeFile(join(resources, 'b.yaml'), ingress('more', 'more.example', { '/': 'web' }));
      await until(async () => (await answer(run.port, 'more.example')) === 503);
      expect(said().toSorted()).toEqual(wanted.map(([object, reason]) => `${object}: ${reason}`).toSorted());
      const port = run.log().find(({ msg }) => msg === 'answers probes')?.['port'];
      const events = await (await fetch(`http://127.0.0.1:${String(port)}/debug/events`)).text();
      for (const [, reason] of wanted) expect(events).toContain(reason);
    });

    test('up serves Ingresses without a class from a folder without any IngressClass', async () => {
      const dir = await tempDir();
      const plain = ingress('app', 'app.example', { '/': 'web' }).replace('  ingressClassName: haptic\n', '');
      await writeFile(join(dir, 'a.yaml'), documents(plain, service('web')));
      const run = await up({ haproxy: binary, resources: [dir] });
      expect(await answer(run.port, 'app.example')).toBe(503);
    });
  },
  ['3.4'],
);
