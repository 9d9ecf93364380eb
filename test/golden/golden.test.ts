import { readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { structuredPatch } from 'diff';
import { expect, test } from 'vitest';
import { startController } from '@haptic/core/controller';
import { enabledPlugins } from '@haptic/core/host';
import { memoryLog } from '@haptic/core/testing';
import { onceOnlyPreset } from '../../lib/presets/src/index.ts';
import { DIALECTS } from '../../lib/presets/src/shipped-libraries.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { fleetPlugin } from '../releases/trial.ts';

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8');
const names = readdirSync(join(import.meta.dirname, 'inputs')).map((file) => basename(file, '.yaml'));

async function folderWith(documents: readonly string[]): Promise<string> {
  const folder = await tempDir();
  if (documents.length > 0) await writeFile(join(folder, 'all.yaml'), documents.join('---\n'));
  return folder;
}

/** The rendered files and the events, as one text. */
async function rendered(name: string): Promise<string> {
  const documents = read(`inputs/${name}.yaml`).split(/^---\n/m);
  const isConfig = (text: string): boolean => text.includes('kind: HAProxyTemplateConfig');
  const choice = {
    config: await folderWith(documents.filter(isConfig)),
    resources: [await folderWith([read('common.yaml'), ...documents.filter((text) => !isConfig(text))])],
    annotations: DIALECTS.filter((dialect) => name.endsWith(`.${dialect}`)),
  };
  const haproxyVersion = `${/\d\.\d$/.exec(name)?.[0] ?? '3.4'}.0`;
  const fleet = fleetPlugin(() => ({
    haproxyVersion,
    paths: { base: '/etc/haproxy', workerSocket: '/run/worker.sock' },
  }));
  const plugins = await enabledPlugins(onceOnlyPreset({ haproxyOptional: true }, choice), undefined);
  await using controller = await startController({ plugins: [...plugins, fleet], log: memoryLog() });
  const { files, plan } = (await controller.renderOnce(new AbortController().signal, { validate: false }))
    .rendered;
  const stamp = plan.sections[0]?.kind === 'stamp' ? plan.sections[0].length : 0;
  const texts = files.entries.map(({ path }) => {
    const text = /\.(?:lua|pem)$/.test(path) ? '' : new TextDecoder().decode(files.read(path));
    return `=== ${path}\n${text.slice(path === 'haproxy.cfg' ? stamp : 0)}`;
  });
  const events = plan.events.map(({ object, reason, message }) => `${object.name} ${reason}: ${message}\n`);
  return [...texts, '=== events\n', ...events].join('');
}

/** Without line numbers, which would change with every line above. */
function difference(from: string, to: string): string {
  const { hunks } = structuredPatch('', '', from, to, '', '', { context: 1 });
  return hunks.map(({ lines }) => `@@\n${lines.join('\n')}\n`).join('');
}

let empty: Promise<string> | undefined;

test.for(names)('%s renders as recorded; `npm run golden` records it', async (name) => {
  const base = await (empty ??= rendered('empty'));
  const text = name === 'empty' ? base : difference(base, await rendered(name));
  await expect(text).toMatchFileSnapshot(`rendered/${name}.${name === 'empty' ? 'txt' : 'diff'}`);
});
