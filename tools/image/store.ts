import { execa } from 'execa';
import { mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Run } from '../cache/command.ts';
import { unpackPackages } from '../debian/unpack.ts';

/** The Debian release of buildah and of the images' files. */
export const SUITE = 'trixie';

const DEADLINE_MS = 900_000;
/** How layers are stored. `vfs` works everywhere, but each layer is a copy of all below it. */
type Driver = 'overlay' | 'vfs';

/** A build of changed code adds about six layers. */
const MOST_LAYERS: Readonly<Record<Driver, number>> = { overlay: 120, vfs: 30 };

/** buildah wants netavark, even for builds that use the network of the machine. */
const packages = ['buildah', 'netavark', 'patchelf'];

/**
 * Runs buildah from a folder of unpacked packages, which takes the place of the system's `/usr` for buildah alone. Its mounts and processes end
 * with it.
 */
const BUILDAH = `mount --rbind "$1/usr" /usr
shift
exec buildah "$@"
`;

interface Build {
  /** The folder that `COPY` reads. */
  readonly context: string;
  readonly dockerfile: string;
  readonly tags: readonly string[];
  readonly args?: Readonly<Record<string, string>>;
}

/** Images and layers of earlier builds, and buildah, which makes new ones. */
export class ImageStore {
  readonly #run: Run;
  readonly #folder: string;
  readonly #driver: Driver;
  /** An empty folder for files of one build. The next build removes it. */
  readonly temporary: string;

  private constructor(run: Run, folder: string, driver: Driver) {
    this.#run = run;
    this.#folder = folder;
    this.#driver = driver;
    this.temporary = join(folder, 'temporary');
  }

  static async open(run: Run, folder: string): Promise<ImageStore> {
    await mkdir(folder, { recursive: true });
    // No image is pulled, so no signature is checked and no registry asked.
    await writeFile(join(folder, 'policy.json'), '{"default":[{"type":"insecureAcceptAnything"}]}\n');
    await writeFile(join(folder, 'registries.conf'), 'unqualified-search-registries = ["docker.io"]\n');
    // Mounts of a build that was killed are gone with its namespace; what the store remembers of them must go, too.
    await rm(join(folder, 'state'), { recursive: true, force: true });
    const overlay = new ImageStore(run, folder, 'overlay');
    await rm(overlay.temporary, { recursive: true, force: true });
    await mkdir(overlay.temporary);
    if (await exists(overlay.#unfinished)) await overlay.#clear();
    if (!(await exists(overlay.#programs)))
      await unpackPackages(run, { suite: SUITE, packages }, overlay.#programs);
    try {
      await overlay.images();
      return overlay;
    } catch (error) {
      run.signal?.throwIfAborted();
      run.log(`layers are copied, since overlays do not work here: ${(error as Error).message}`);
      return new ImageStore(run, folder, 'vfs');
    }
  }

  get #programs(): string {
    return join(this.#folder, [SUITE, ...packages].join('-'));
  }

  /** This file is there while buildah runs. If it was killed, it may have left anything. */
  get #unfinished(): string {
    return join(this.#folder, 'unfinished');
  }

  async #clear(): Promise<void> {
    for (const driver of ['overlay', 'vfs'])
      await rm(join(this.#folder, driver), { recursive: true, force: true });
    await rm(this.#unfinished, { force: true });
  }

  get #policy(): string {
    return `--signature-policy=${join(this.#folder, 'policy.json')}`;
  }

  /** Changes the library paths of other programs. */
  get patchelf(): string {
    return join(this.#programs, 'usr/bin/patchelf');
  }

  /** The names of all images. */
  async images(): Promise<readonly string[]> {
    const output = await this.#buildahRun(['images', '--noheading', '--format', '{{.Name}}:{{.Tag}}']);
    return output.split('\n').filter((name) => name !== '');
  }

  async build({ context, dockerfile, tags, args = {} }: Build): Promise<void> {
    await this.#buildahRun([
      'build',
      this.#policy,
      '--isolation=chroot',
      // By default it raises limits, which root of a container may not.
      '--ulimit=nofile=4096:4096',
      '--ulimit=nproc=4096:4096',
      '--pull=never',
      '--layers',
      `--file=${dockerfile}`,
      ...tags.map((tag) => `--tag=${tag}`),
      ...Object.entries(args).map(([name, value]) => `--build-arg=${name}=${value}`),
      context,
    ]);
  }

  async tag(image: string, name: string): Promise<void> {
    await this.#buildahRun(['tag', image, name]);
  }

  /** Starts anew when many layers of earlier builds have gathered. */
  async limitSize(): Promise<void> {
    const layers = await readdir(join(this.#folder, this.#driver, `${this.#driver}-layers`));
    if (layers.length > MOST_LAYERS[this.#driver]) await this.#clear();
  }

  /** Writes an image as an archive. */
  async export(image: string, archive: string, format: 'docker' | 'oci'): Promise<void> {
    await this.#buildahRun(['push', this.#policy, '--quiet', image, `${format}-archive:${archive}:${image}`]);
  }

  async #buildahRun(args: readonly string[]): Promise<string> {
    const [command = '', ...rest] = args;
    const store = [
      `--root=${join(this.#folder, this.#driver)}`,
      `--runroot=${join(this.#folder, 'state')}`,
      `--storage-driver=${this.#driver}`,
    ];
    const own = ['--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
    const program = ['sh', '-c', BUILDAH, 'sh', this.#programs];
    const { signal, lock } = this.#run;
    await writeFile(this.#unfinished, '');
    const child = execa('unshare', [...own, ...program, command, ...store, ...rest], {
      env: {
        CONTAINERS_REGISTRIES_CONF: join(this.#folder, 'registries.conf'),
        TMPDIR: this.temporary,
      },
      stdio: ['ignore', 'pipe', 'pipe', lock as 3],
      reject: false,
      timeout: DEADLINE_MS,
      ...(signal === undefined ? {} : { cancelSignal: signal }),
    });
    createInterface(child.stdout).on('line', (line) => {
      if (line.includes('STEP')) this.#run.log(line.slice(0, 100));
    });
    const result = await child;
    if (result.exitCode !== undefined) await rm(this.#unfinished, { force: true });
    signal?.throwIfAborted();
    if (result.failed) {
      const words = `${result.stdout}\n${result.stderr}`.trim().split('\n').slice(-15).join('\n');
      throw new Error(`buildah ${command} failed: ${words || result.shortMessage}`);
    }
    return result.stdout;
  }
}

const exists = (path: string): Promise<boolean> =>
  stat(path).then(
    () => true,
    () => false,
  );
