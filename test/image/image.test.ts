import { createHash } from 'node:crypto';
import { chmod, glob, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { imageName, ImageUnavailable, testImage } from '../../tools/image/index.ts';
import { answer, site } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { until } from '../haproxy/until.ts';
import { startContainer, unpackImage, withoutShell, type Unpacked } from './container.ts';

const BRANCH = '3.4';

/** The unpacked image, or why this machine cannot build it. */
const built = await testImage({ haproxy: BRANCH }).then(unpackImage, (error: unknown) => {
  if (error instanceof ImageUnavailable) return error;
  throw error;
});

interface Compose {
  readonly services: Readonly<
    Record<
      string,
      {
        readonly image: string;
        readonly command: readonly string[];
        readonly volumes: readonly string[];
        readonly ports: readonly string[];
        readonly read_only: boolean;
        readonly tmpfs: readonly string[];
      }
    >
  >;
}

function declare(image: Unpacked): void {
  const { config } = image.config;

  test('runs `haptic` as the user of the official HAProxy image', async () => {
    expect(config).toMatchObject({ User: '99:99', Entrypoint: ['haptic'], StopSignal: 'SIGTERM' });
    expect(config.Cmd ?? []).toEqual([]);
  });

  test('labels name version, source and licence', async () => {
    const { version, license } = JSON.parse(
      await readFile(join(import.meta.dirname, '../../package.json'), 'utf8'),
    ) as Readonly<Record<string, string>>;
    expect(config.Labels).toMatchObject({
      'org.opencontainers.image.title': 'HAPTIC',
      'org.opencontainers.image.description': expect.stringContaining('ingress controller') as string,
      'org.opencontainers.image.source': expect.stringMatching(/^https:/) as string,
      'org.opencontainers.image.licenses': license,
      'org.opencontainers.image.version': `${version}-haproxy${BRANCH}`,
      'org.opencontainers.image.revision': expect.stringMatching(/^[0-9a-f]{16}$/) as string,
    });
  });

  test('only the last layer has files of this repository', () => {
    const ours = image.layers.map((files) => files.filter((file) => /haptic/.test(file)));
    expect(ours.slice(0, -1).flat()).toEqual([]);
    const outside = ours
      .at(-1)!
      .filter((file) => !/^usr\/local\/(?:lib\/haptic\/|bin\/haptic(?:-controller)?$)/.test(file));
    expect(outside).toEqual([]);
    expect(image.layers.at(-1)).toEqual(ours.at(-1));
    expect(ours.at(-1)).toContain('usr/local/lib/haptic/chart/crds/haproxytemplateconfigs.yaml');
  });

  test('has no package manager of Node.js', async () => {
    const files = image.layers
      .flat()
      .filter((file) => /\/(?:npm|npx|yarn|corepack)$|node_modules/.test(file));
    expect(files).toEqual([]);
  });

  test.each([
    ['haptic', ['version'], /^haptic \d.* \(Node\.js 24\..*\nHAProxy 3\.4\..* with Lua, TLS/],
    ['haptic-controller', ['version'], /^haptic \d/],
    ['haproxy', ['-v'], /^HAProxy version 3\.4\./],
  ])('%s %j works on a read-only root without a shell', async (program, args, output) => {
    const container = startContainer(await withoutShell(image), [program, ...args]);
    expect(await container.ended, container.output()).toBe(0);
    expect(container.output()).toMatch(output);
  });

  test('validates a configuration on HAProxy without a shell', async () => {
    const container = startContainer(await withoutShell(image), ['haptic', 'validate'], {
      volumes: { '/tmp': 'empty' },
    });
    expect(await container.ended, container.output()).toBe(0);
    expect(container.output()).toMatch(/tests: \d+ passed, 0 failed/);
  });

  test('runs HAProxy without a shell until the container is stopped', async () => {
    const port = await freePort();
    const folders = ['--base-dir=/var/lib/haptic', '--socket-dir=/run/haptic'];
    const args = ['haptic', 'haproxy', ...folders, `--bootstrap-bind=127.0.0.1:${port}`];
    const container = startContainer(await withoutShell(image), args, {
      volumes: { '/tmp': 'empty', '/var/lib/haptic': 'empty', '/run/haptic': 'empty' },
    });
    await until(async () => (await answer(port)) === 503, { what: 'HAProxy answers' });
    await container.signal('SIGTERM');
    expect(await container.ended, container.output()).toBe(0);
  });

  test('the Compose file of docs/operate/image.md serves a folder of objects, and ends in order', async () => {
    const page = await readFile(join(import.meta.dirname, '../../docs/operate/image.md'), 'utf8');
    const { services } = parse(/^```yaml\n([\s\S]*?)^```/m.exec(page)![1]!) as Compose;
    const { image: name, command, volumes, ports, read_only, tmpfs } = services['haptic']!;
    expect({ name, read_only }).toEqual({ name: await imageName(BRANCH), read_only: true });
    const [, objects = ''] = volumes[0]!.split(':');
    expect(ports).toEqual(['8080:8080']);

    const port = await freePort();
    const { dir } = await site();
    await chmod(dir, 0o755);
    const container = startContainer(image, [...image.config.config.Entrypoint, ...command], {
      // The network is that of the machine.
      env: { HAPTIC_HTTP_PORT: String(port), HAPTIC_LOG_LEVEL: 'info' },
      volumes: { ...Object.fromEntries(tmpfs.map((path) => [path, 'empty'])), [objects]: { folder: dir } },
    });
    await until(async () => (await answer(port)) === 'app', { what: 'the site is served' }).catch(
      (error: Error) => {
        throw new Error(`${error.message}\n${container.output()}`, { cause: error });
      },
    );
    const [, health] = /answers probes .*\bport=(\d+)/.exec(container.output())!;
    const build = (await (await fetch(`http://127.0.0.1:${health}/build`)).json()) as object;
    expect(build).toMatchObject({
      sourceHash: await hashOfProgram(join(image.root, 'usr/local/lib/haptic')),
    });

    await container.signal('SIGTERM');
    expect(await container.ended, container.output()).toBe(0);
  });
}

/** The hash of the program and the libraries in a package, as `/build` defines it. */
async function hashOfProgram(folder: string): Promise<string> {
  const paths: string[] = [];
  for await (const path of glob(['dist/program/*.js', 'chart/libraries/*.yaml'], { cwd: folder }))
    paths.push(path);
  const hash = createHash('sha256');
  for (const path of paths.toSorted()) {
    const content = await readFile(join(folder, path));
    hash.update(`${path}\0${content.byteLength}\0`).update(content);
  }
  return hash.digest('hex');
}

test('docs/operate/image.md lists the build arguments of the Dockerfile with their defaults', async () => {
  const root = join(import.meta.dirname, '../..');
  const dockerfile = await readFile(join(root, 'Dockerfile'), 'utf8');
  const page = await readFile(join(root, 'docs/operate/image.md'), 'utf8');
  const defined = [...dockerfile.matchAll(/^ARG (\w+)=(\S+)$/gm)].map(([, name, value]) => [name, value]);
  const listed = [...page.matchAll(/^\| `([A-Z_]+)`\s+\| `([^`]+)`/gm)].map(([, name, value]) => [
    name,
    value,
  ]);
  expect(new Set(defined)).toEqual(new Set(listed));
  const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as { version: string };
  expect(Object.fromEntries(defined)).toMatchObject({ VERSION: version });
});

if (!(built instanceof ImageUnavailable)) describe('the image', () => declare(built));
else if (process.env['CI'] === 'true') test('the image is there', () => expect.fail(built.message));
else test.skip(`the image (${built.message.split('\n')[0]})`, () => undefined);
