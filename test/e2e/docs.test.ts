import { cp, glob, readFile, symlink, writeFile } from 'node:fs/promises';
import { basename, delimiter, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { endpointSlice } from '../../examples/quickstart/origins.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { place, root } from './haptic-process.ts';
import { hapticCommand } from '../program/index.ts';

/** Documented commands that this file does not run, and what runs them. */
const shownBy: Readonly<Record<string, string>> = {
  'npm ci': 'every run of the tests is behind one',
  'npm ci && npm start': 'test/e2e/quickstart.test.ts',
  'npm ci && npm test': 'this is part of it',
  'curl http://hello.localhost:8080/': 'test/e2e/quickstart.test.ts',
  'curl http://shop.localhost:8080/cart': 'test/e2e/quickstart.test.ts',
  'npx haptic up --resources DIR': 'test/e2e/up.test.ts',
  'npm install node@24 git+URL': 'test/e2e/package.test.ts',
  'npx haptic get-haproxy': 'test/e2e/package.test.ts',
  'npm pack': 'test/e2e/package.test.ts',
  'npm install ./haptic-0.7.0.tgz': 'test/e2e/package.test.ts',
  'npx haptic agent --base-dir BASE --socket-dir RUN --listen 127.0.0.1:5555 --tls-cert tls.crt --tls-key tls.key --tls-ca ca.crt':
    'test/agent/tls-cli.test.ts',
  'kubectl --namespace haptic create secret generic limits --from-literal=password=$(openssl rand -hex 24)':
    'kubectl itself; test/chart/shared-limits.test.ts holds that the chart reads this key',
  'kubectl create namespace haptic': 'test/kube/namespace.ts creates the namespaces of the tests',
  'kubectl apply --server-side --filename chart/crds': 'test/support/installation.ts',
  'kubectl apply --server-side --force-conflicts --filename chart/crds': 'test/support/installation.ts',
  'kubectl delete --filename chart/crds': 'deletes what the commands above apply',
  'docker build -t ghcr.io/haproxy-haptic/haptic:0.7.0-haproxy3.4 .':
    'tools/image builds the same Dockerfile for test/install',
  'kubectl apply --server-side --field-manager=autoscaler --validate=false --filename -':
    'test/chart/workloads.test.ts holds that the chart leaves the number of pods to autoscalers',
  'kubectl scale deployment haptic-controller --replicas=0':
    'kubectl itself; the next command is about HAPTIC',
  'kubectl patch validatingwebhookconfiguration haptic-default --type=merge -p \'{"webhooks": []}\'':
    'test/kube/certificates/installation.test.ts holds that the leader writes them again',
  'node --conditions=source test/cluster/up.ts --nodes 1 --image FILE.tar': 'test/install/nodes.test.ts',
  'npm run release -- --repository ghcr.io/you/haptic --source https://github.com/you/haptic':
    'test/release/release.soak.test.ts',
  'npm run libraries': 'tools/libraries/generate.test.ts',
  'npm run waf-rules': 'test/waf/chart.test.ts',
  'npm run golden': 'test/golden/golden.test.ts',
  'npm run docs': 'tools/docs/pages.test.ts',
  'npm test': 'this is part of it',
  'npm run test:unit': 'npm test begins with these tests',
  'npm test -- test/routing': 'this is part of it',
  'npx vitest run core/src/store': 'this is part of it',
  '.ci/run': 'this is part of it',
  'npm run check': '.ci/run runs its parts',
  'npm run soak -- test/agent/churn': 'test/repository.test.ts holds that the script is there',
  'npm run soak': 'test/repository.test.ts holds that the script is there',
  'npm run fuzz': 'test/repository.test.ts holds that the script is there',
  'npm run bench': 'test/repository.test.ts holds that the script is there',
  'npm run crds': 'test/repository.test.ts holds that the script is there',
  'npm run format': 'test/repository.test.ts holds that the script is there',
};

/** Pages whose commands depend on one another, and the test that runs the whole page. */
const runAsAWhole: Readonly<Record<string, string>> = {
  'docs/operate/image.md': 'test/image/image.test.ts',
  'docs/extend/validators.md': 'test/validators/docs.test.ts',
};

interface Documented {
  readonly page: string;
  readonly command: string;
}

async function documentedCommands(): Promise<readonly Documented[]> {
  const found: Documented[] = [];
  for await (const page of glob(['README.md', 'CONTRIBUTING.md', 'docs/**/*.md', 'examples/**/README.md'], {
    cwd: root,
  })) {
    // The test of the guides runs these pages as they are written.
    if (page in runAsAWhole || /^docs\/(?:start|guides)\//.test(page)) continue;
    const text = await readFile(join(root, page), 'utf8');
    for (const [, block = ''] of text.matchAll(/^```sh\n([\s\S]*?)^```/gm)) {
      // The input of a command is no command.
      for (const line of block.replaceAll(/ <<'END'\n[\s\S]*?^END$/gm, '').split('\n')) {
        const command = line.replace(/(?:^|\s)#.*/, '').trim();
        if (command !== '') found.push({ page, command });
      }
    }
  }
  return found;
}

const documented = await documentedCommands();
const isRun = (command: string): boolean =>
  /^npx haptic (?:render|validate|lint|docs|plugins|version|help)\b/.test(command);
/** test/chart/docs.test.ts gives the chart what these commands give it. */
const isOfHelm = (command: string): boolean => command.startsWith('helm ');

test('every documented command is run by a test', () => {
  const unknown = documented.filter(
    ({ command }) => !isRun(command) && !isOfHelm(command) && !(command in shownBy),
  );
  expect(unknown).toEqual([]);
  expect(documented.length).toBeGreaterThan(10);
});

test('the tests of whole pages read these pages', async () => {
  for (const [page, file] of Object.entries(runAsAWhole)) {
    expect(await readFile(join(root, file), 'utf8')).toContain(page);
  }
});

test('the table holds documented commands only', () => {
  const commands = new Set(documented.map(({ command }) => command));
  expect(Object.keys(shownBy).filter((command) => !commands.has(command))).toEqual([]);
});

test('docs/reference/commands.md names all commands and environment variables, and no others', async () => {
  const page = await readFile(join(root, 'docs/reference/commands.md'), 'utf8');
  const variables = (text: string): ReadonlySet<string> => new Set(text.match(/\bHAPTIC_\w+/g));
  const help: string[] = [];
  for await (const file of glob('test/data/help/*.txt', { cwd: root })) {
    help.push(await readFile(join(root, file), 'utf8'));
    const command = basename(file, '.txt').replace(/(?<=^(?:agent|docs|promises))-/, ' ');
    expect(page).toContain(command === 'haptic' ? '`haptic help COMMAND`' : `## haptic ${command}\n`);
  }
  expect(variables(page)).toEqual(variables(help.join('\n')));
});

forEachVersion(
  ({ binary }) => {
    test.each([...new Set(documented.map(({ command }) => command).filter(isRun))])('%s', async (command) => {
      const { dir, env } = await place();
      const folder = await tempDir();
      // Placeholders for the reader's own folders.
      const words = command
        .replace(/\bDIR\b/, join(folder, 'resources'))
        .replace(/\bOUT\b/, join(folder, 'out'));
      await cp(join(root, 'examples/quickstart/resources'), join(folder, 'resources'), { recursive: true });
      for (const name of ['chart', 'examples']) await symlink(join(root, name), join(dir, name));
      for (const service of ['hello', 'shop', 'cart']) {
        const slice = endpointSlice({ service, port: 3000 });
        await writeFile(join(folder, 'resources', `${service}.json`), slice);
      }
      await symlink(hapticCommand[1]!, join(folder, 'haptic'));
      const PATH = [folder, join(root, 'node_modules/.bin'), env['PATH']].join(delimiter);
      const result = await execa('sh', ['-c', words.replace(/^npx /, '')], {
        cwd: dir,
        env: { ...env, PATH, HAPTIC_HAPROXY: binary },
        extendEnv: false,
        reject: false,
        timeout: 50_000,
      });
      expect(result, result.stderr).toMatchObject({ exitCode: 0, stderr: '' });
    });
  },
  ['3.4'],
);
