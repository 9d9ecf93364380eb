import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { chmod, copyFile, cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { getCACertificates } from 'node:tls';
import type { Run } from '../cache/command.ts';
import { unpackPackages } from '../debian/unpack.ts';
import { installDirectory, installedBinary } from '../haproxy/cache.ts';
import { installFromDebian } from '../haproxy/debian.ts';
import { useLibraries } from '../haproxy/unpack.ts';
import { helmBinary } from '../kube/index.ts';
import { pinnedVersion } from '../kube/pinned-version.ts';
import { helm } from '../kube/programs.ts';
import { SUITE, type ImageStore } from './store.ts';

/** Has the Helm that the tests have built, which saves the Dockerfile minutes. */
export const HELM_IMAGE = 'localhost/helm:built';
const LIBRARY = 'docker.io/library';

/** Official images of Debian have more. This is what Node.js and the commands of our Dockerfile need. */
const debianPackages = ['base-files', 'bash', 'coreutils', 'dash', 'gzip', 'libstdc++6', 'sed', 'tar'];

const users = `root:x:0:0:root:/root:/bin/bash
haproxy:x:99:99::/var/lib/haproxy:/usr/sbin/nologin
nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin
`;
const groups = 'root:x:0:\nhaproxy:x:99:\nnogroup:x:65534:\n';

/** npm's settings that lead to a package registry. */
const npmSettings = ['registry', 'cafile', 'proxy', 'https-proxy', 'noproxy'];

interface Base {
  /** The official name. */
  readonly name: string;
  readonly dockerfile: string;
  /** Versions of what is in the image. */
  readonly versions: readonly string[];
  /** Writes the files of the image. */
  readonly fill: (folder: string) => Promise<void>;
}

/** Makes the images from which the Dockerfile starts, under their official names, of programs that the tests have already. */
export async function makeBases(run: Run, store: ImageStore, branch: string): Promise<void> {
  const prefix = installDirectory(branch);
  await installFromDebian(run, branch, prefix);
  const haproxyVersion = await readFile(join(prefix, 'debian-version'), 'utf8');
  const [helmVersion, helmProgram] = [await pinnedVersion(helm), await helmBinary()];
  const bases: readonly Base[] = [
    {
      name: `${LIBRARY}/debian:${SUITE}-slim`,
      dockerfile: 'debian.Dockerfile',
      versions: debianPackages,
      fill: (folder) => fillDebian(run, folder),
    },
    {
      name: `${LIBRARY}/node:24-slim`,
      dockerfile: 'node.Dockerfile',
      versions: [process.version, ...getCACertificates('extra')],
      fill: fillNode,
    },
    {
      name: `${LIBRARY}/haproxy:${branch}`,
      dockerfile: 'haproxy.Dockerfile',
      versions: [haproxyVersion],
      fill: (folder) => fillHaproxy(run, store, prefix, folder),
    },
    {
      name: HELM_IMAGE,
      dockerfile: 'helm.Dockerfile',
      versions: [helmVersion, helmProgram],
      fill: (folder) => copyFile(helmProgram, join(folder, 'helm')),
    },
  ];
  for (const base of bases) await makeBase(run, store, base);
}

/** Builds an image, or finds it by a digest of its sources. */
async function makeBase(
  run: Run,
  store: ImageStore,
  { name, dockerfile, versions, fill }: Base,
): Promise<void> {
  const file = join(import.meta.dirname, 'bases', dockerfile);
  const hash = createHash('sha256').update(JSON.stringify(versions));
  for (const source of [file, import.meta.filename]) hash.update(await readFile(source));
  const own = `localhost/base:${hash.digest('hex').slice(0, 32)}`;
  if ((await store.images()).includes(own)) return await store.tag(own, name);
  run.log(`making ${name}`);
  const context = await mkdtemp(join(store.temporary, 'base-'));
  await fill(context);
  await chmod(context, 0o755);
  await store.build({ context, dockerfile: file, tags: [own, name] });
  await rm(context, { recursive: true });
}

async function fillDebian(run: Run, folder: string): Promise<void> {
  await unpackPackages(run, { suite: SUITE, packages: debianPackages }, folder);
  await writeFile(join(folder, 'etc/passwd'), users);
  await writeFile(join(folder, 'etc/group'), groups);
  await mkdir(join(folder, 'tmp'), { recursive: true });
  await chmod(join(folder, 'tmp'), 0o1777);
}

/** Node.js of this process, and npm with the machine's settings for its package registry. */
async function fillNode(folder: string): Promise<void> {
  const npmOutput = async (args: readonly string[]): Promise<string> =>
    (await execa('npm', args)).stdout.trim();
  for (const name of ['bin', 'etc']) await mkdir(join(folder, name), { recursive: true });
  await copyFile(process.execPath, join(folder, 'bin/node'));
  // `npm root --global` follows the running Node.js, which may be the project's own and has no npm.
  const npm = join(await npmOutput(['exec', '--call', 'echo "$npm_execpath"']), '../..');
  await cp(npm, join(folder, 'lib/node_modules/npm'), { recursive: true });
  await symlink('../lib/node_modules/npm/bin/npm-cli.js', join(folder, 'bin/npm'));

  // Without `cafile`, npm trusts the authorities of Node.js, which include those of NODE_EXTRA_CA_CERTS.
  await writeFile(join(folder, 'etc/registry.pem'), getCACertificates().join('\n'));
  const settings = ['cafile=/usr/local/etc/registry.pem'];
  for (const name of npmSettings) {
    const value = await npmOutput(['config', 'get', name]);
    if (value === '' || value === 'null' || value === 'undefined') continue;
    if (name === 'cafile') await copyFile(value, join(folder, 'etc/registry.pem'));
    else settings.push(`${name}=${value}`);
  }
  await writeFile(join(folder, 'etc/npmrc'), `${settings.join('\n')}\n`);
}

async function fillHaproxy(
  run: Run,
  { patchelf }: ImageStore,
  prefix: string,
  folder: string,
): Promise<void> {
  const lib = join(folder, 'lib/haproxy');
  const program = join(folder, 'sbin/haproxy');
  await mkdir(dirname(program), { recursive: true });
  await cp(join(prefix, 'lib'), lib, { recursive: true, verbatimSymlinks: true });
  await copyFile(installedBinary(prefix), program);
  await useLibraries(run, { program, patchelf, lib, finalLib: '/usr/local/lib/haproxy' });
}
