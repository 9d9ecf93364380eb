import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import type { Run } from '../cache/command.ts';
import { withFileLock } from '../cache/file-lock.ts';
import type { ToolOptions } from '../kube/index.ts';
import { writeDockerArchive } from '../nodes/docker-archive.ts';

const MODULE = join(import.meta.dirname, 'suite');
const API = 'sigs.k8s.io/gateway-api';
/** Tags of the echo image in the suite's manifests. The same program is used for both. */
const ECHO_TAGS = ['v0.1.0', 'v0.2.0'];
/** Without optimisation the build is much shorter, and the suite mostly waits. */
const FLAGS = [
  '-trimpath',
  '-buildvcs=false',
  '-mod=readonly',
  '-gcflags=all=-N -l -dwarf=false',
  '-ldflags=-s -w',
];

export class SuiteUnavailable extends Error {}

/** Paths in the cache. */
export interface ConformanceSuite {
  readonly program: string;
  /** Folder with the definitions of the experimental channel. */
  readonly definitions: string;
  /** Docker archives of the backends. */
  readonly images: readonly string[];
}

/** The conformance suite of Gateway API, from the cache or built into it. @throws SuiteUnavailable */
export async function conformanceSuite({
  log = () => undefined,
  signal,
}: ToolOptions = {}): Promise<ConformanceSuite> {
  const goMod = await readFile(join(MODULE, 'go.mod'), 'utf8');
  const parent = join(cacheDirectory(), 'conformance');
  const folder = join(parent, createHash('sha256').update(goMod).digest('hex').slice(0, 16));
  await mkdir(parent, { recursive: true });
  await withFileLock(join(parent, '.lock'), signal, async () => {
    if (existsSync(folder)) return;
    const partial = join(parent, '.partial');
    await rm(partial, { recursive: true, force: true });
    await build({ log, signal }, partial).catch((error: Error) => {
      throw new SuiteUnavailable(
        `the conformance suite could not be built, which takes Go 1.21 or newer: ${error.message}`,
      );
    });
    await rename(partial, folder);
  });
  return pathsIn(folder);
}

/** The folder with the sources of Gateway API, or of a module below it such as `/conformance`. Go fetches them if it has to. */
export async function moduleSource(below = ''): Promise<string> {
  const module = await go({ log: () => undefined, signal: undefined }, [
    'mod',
    'download',
    '-json',
    API + below,
  ]);
  return (JSON.parse(module) as { readonly Dir: string }).Dir;
}

function pathsIn(folder: string): ConformanceSuite {
  return {
    program: join(folder, 'suite'),
    definitions: join(folder, 'definitions'),
    images: ECHO_TAGS.map((tag) => join(folder, `echo-${tag}.tar`)),
  };
}

async function build(run: Run, work: string): Promise<void> {
  const { program, definitions, images } = pathsIn(work);
  const root = join(work, 'echo');
  await mkdir(definitions, { recursive: true });
  run.log('building the conformance suite of Gateway API; the first build of a machine takes minutes');
  await go(run, ['test', '-c', '-vet=off', ...FLAGS, '-o', program, '.']);
  await go(run, ['build', ...FLAGS, '-o', join(root, 'echo-basic'), `${API}-conformance-images/echo-basic`]);
  for (const [index, tag] of ECHO_TAGS.entries()) {
    const name = `registry.k8s.io/gateway-api/conformance/echo-basic:${tag}`;
    await writeDockerArchive(run, { name, root, work, entrypoint: ['/echo-basic'] }, images[index]!);
  }
  const source = join(await go(run, ['list', '-m', '-f', '{{.Dir}}', API]), 'config/crd/experimental');
  for (const file of await readdir(source)) {
    if (file.startsWith('gateway.networking.k8s.io_'))
      await writeFile(join(definitions, file), await readFile(join(source, file)));
  }
}

async function go({ signal }: Run, args: readonly string[]): Promise<string> {
  const env = { CGO_ENABLED: '0', GOTOOLCHAIN: 'auto', GOWORK: 'off', GOFLAGS: '' };
  return (await execa('nice', ['go', ...args], { cwd: MODULE, env, ...(signal && { cancelSignal: signal }) }))
    .stdout;
}
