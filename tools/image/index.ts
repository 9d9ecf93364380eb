import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import type { Run } from '../cache/command.ts';
import { withFileLock } from '../cache/file-lock.ts';
import { HELM_IMAGE, makeBases } from './bases.ts';
import { BuildContext, root } from './context.ts';
import { ImageStore } from './store.ts';
import { ImageUnavailable } from './unavailable.ts';

export { ImageUnavailable } from './unavailable.ts';

const REPOSITORY = 'ghcr.io/haproxy-haptic/haptic';
/** Archives that are kept, the last used ones. */
const KEPT = 6;

export interface ImageOptions {
  /** The release branch of HAProxy. */
  readonly haproxy?: string;
  /** The format of the archive. Only that of OCI has the digest that a registry will report. */
  readonly format?: 'docker' | 'oci';
  /** Receives progress lines. */
  readonly log?: (line: string) => void;
  readonly signal?: AbortSignal;
}

/** The name of the image of this checkout's version, as the registry has it. */
export async function imageName(haproxy = '3.4'): Promise<string> {
  const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as { version: string };
  return `${REPOSITORY}:${version}-haproxy${haproxy}`;
}

/**
 * Builds the Dockerfile with the files of this checkout, and returns the path of a Docker archive with the image under its official name.
 * An archive of the same files is used again. Processes that build at the same time wait for each other.
 * @throws ImageUnavailable if this machine cannot build images.
 */
export async function testImage({
  haproxy = '3.4',
  format = 'docker',
  log,
  signal,
}: ImageOptions = {}): Promise<string> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    throw new ImageUnavailable('only root on Linux can build images without a Docker engine');
  const run: Run = { log: log ?? (() => undefined), signal };
  const context = await BuildContext.read();
  const tools = await digestOfTools();
  const digest = createHash('sha256')
    .update([context.digest(), tools, process.version, haproxy].join('\0'))
    .digest('hex')
    .slice(0, 16);
  const folder = join(cacheDirectory(), 'images');
  const archive = join(folder, `haptic-${digest}${format === 'oci' ? '.oci' : ''}.tar`);
  if (await use(archive)) return archive;

  await mkdir(folder, { recursive: true });
  return await withFileLock(join(folder, '.lock'), signal, async (lock) => {
    if (await use(archive)) return archive;
    const locked = { ...run, lock };
    const store = await prepared(locked, join(folder, 'store'), haproxy);
    locked.log(`building the image with HAProxy ${haproxy}`);
    const sources = join(store.temporary, 'sources');
    await context.write(sources);
    const name = await imageName(haproxy);
    const build = store.build({
      context: sources,
      dockerfile: join(sources, 'Dockerfile'),
      tags: [name],
      args: { HAPROXY_BRANCH: haproxy, HELM_IMAGE, REVISION: digest },
    });
    await build.catch((error: Error) => {
      throw isOffline(error) ? new ImageUnavailable(error.message, { cause: error }) : error;
    });
    const partial = join(store.temporary, 'image.tar');
    await store.export(name, partial, format);
    await rename(partial, archive);
    await rm(sources, { recursive: true });
    await removeOld(folder);
    await store.limitSize();
    return archive;
  });
}

/** Whether npm could not reach its package registry. */
function isOffline({ message }: Error): boolean {
  return /^npm error (?:network|code E(?:AI_AGAIN|CONN|NOTFOUND|TIMEDOUT))/m.test(message);
}

/** Returns a store with the base images. */
async function prepared(run: Run, folder: string, haproxy: string): Promise<ImageStore> {
  try {
    const store = await ImageStore.open(run, folder);
    await makeBases(run, store, haproxy);
    return store;
  } catch (error) {
    run.signal?.throwIfAborted();
    throw new ImageUnavailable((error as Error).message, { cause: error });
  }
}

/** A digest of this folder, which decides what is in the base images. */
async function digestOfTools(): Promise<string> {
  const hash = createHash('sha256');
  for (const path of await readdir(import.meta.dirname, { recursive: true })) {
    const file = join(import.meta.dirname, path);
    if ((await stat(file)).isFile()) hash.update(path).update(await readFile(file));
  }
  return hash.digest('hex');
}

/** Whether the archive is there. Its time tells when it was last used. */
async function use(archive: string): Promise<boolean> {
  const now = new Date();
  return await utimes(archive, now, now).then(
    () => true,
    () => false,
  );
}

async function removeOld(folder: string): Promise<void> {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.tar'));
  const archives = await Promise.all(
    names.map(async (name) => ({ path: join(folder, name), time: (await stat(join(folder, name))).mtimeMs })),
  );
  const old = archives.toSorted((a, b) => b.time - a.time).slice(KEPT);
  await Promise.all(old.map(({ path }) => rm(path, { force: true })));
}
