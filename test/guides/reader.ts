import { readdir, rm, writeFile } from 'node:fs/promises';
import { basename, delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import { parseDocument } from 'yaml';
import { NO_SETTINGS, startPlayground } from '../../examples/quickstart/playground.ts';
import { up, type LogLine, type Up } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { leanCommand } from '../program/index.ts';
import { asYaml, ingress } from '../support/objects.ts';
import { patternOf, type Step } from './steps.ts';

/** The ports on which HAProxy listens in the guides. The test takes free ones instead. */
const PORTS = [8080, 8443, 10_443, 8405, 5557, 5433, 5300, 5556];
const SETTINGS = 'playground/config/settings.yaml';
const OBJECTS = 'playground/objects';
const MARK = 'mark.yaml';
const POLL = { timeout: 60_000, interval: 200 };

export interface ReaderOptions {
  readonly haproxy: string;
  readonly kubectl: string | undefined;
  /** The ports of programs that a reader starts, by the numbers that the guides give them. */
  readonly programs: Readonly<Record<number, number>>;
}

/** Follows guides in one running playground: saves their files, types their commands, and compares the answers. */
export class Reader {
  readonly #dir: string;
  readonly #run: Up;
  readonly #ports: Readonly<Record<string, number>>;
  #marks = 0;
  #settings = NO_SETTINGS;
  #isChanged = false;
  #logStart = 0;

  private constructor(dir: string, run: Up, ports: Readonly<Record<string, number>>) {
    this.#dir = dir;
    this.#run = run;
    this.#ports = ports;
  }

  static async start({ haproxy, kubectl, programs }: ReaderOptions): Promise<Reader> {
    const dir = await tempDir();
    const ports: Record<number, number> = { ...programs };
    for (const port of PORTS) ports[port] = await freePort();
    const playground = await startPlayground(join(dir, 'playground'), await tempDir(), ports[5556]);
    onCleanup(() => playground.stop());
    const args = [
      `--config=${playground.config}`,
      `--host-config=${playground.hostConfig}`,
      `--https-port=${ports[8443]}`,
      `--agent-health=127.0.0.1:${ports[5557]}`,
    ];
    const run = await up({ haproxy, resources: playground.resources, port: ports[8080]!, args });

    const program = (name: string, line: string) =>
      writeFile(join(dir, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
    await program(
      'npx',
      `[ "$1" = haptic ] && shift && exec ${leanCommand.map((word) => `'${word}'`).join(' ')} "$@"`,
    );
    // The guides only let kubectl print objects. Its default server would be another program of this machine.
    await program('kubectl', `exec '${kubectl}' --server=http://127.0.0.1:${run.port} "$@"`);
    return new Reader(dir, run, ports);
  }

  /** Lets curl trust an authority, and reach a port of the playground as the port 443 of any host. */
  async publish(authority: string, port: number): Promise<void> {
    await writeFile(join(this.#dir, 'public.crt'), authority);
    await this.#setUpCurl('cacert = public.crt', `connect-to = ":443:127.0.0.1:${this.#ports[port]}"`);
  }

  /** Removes what the last guide has left: first its routes, which would miss the rest. */
  async reset(): Promise<void> {
    await this.#remove((name) => name === 'app.yaml');
    await this.#remove(() => true);
    if (this.#settings !== NO_SETTINGS) await this.#configure(NO_SETTINGS);
    await this.#setUpCurl();
    this.#logStart = this.#run.log().length;
  }

  async take(step: Step): Promise<void> {
    // Files that are written within milliseconds may be read in another order. A route would then miss its Secret.
    if (step.kind === 'save' && this.#isChanged) await this.#settle();
    if (step.kind === 'save' && step.path === SETTINGS) await this.#configure(this.#local(step.text));
    else if (step.kind === 'save') await this.#save(step.path, this.#local(step.text));
    else if (step.kind === 'run') await this.#type(this.#local(step.command), this.#local(step.answer));
    else if (step.kind === 'log') {
      const lines = () =>
        this.#run.events().flatMap(({ event, line }) => (event === 'request' ? `${String(line)}\n` : []));
      await expect.poll(lines, POLL).toContainEqual(expect.stringMatching(patternOf(step.line)));
    }
  }

  /** The warnings and errors that `haptic up` has printed during this guide. */
  problems(): readonly LogLine[] {
    return this.#run.log().slice(this.#logStart);
  }

  /** No request leaves the playground, whatever host a guide names. The progress meter is off, as in a terminal. */
  async #setUpCurl(...options: readonly string[]): Promise<void> {
    const own = Object.values(this.#ports).map((port) => `:${port}:127.0.0.1:${port}`);
    const targets = [...own, `::127.0.0.1:${this.#run.port}`].map((to) => `connect-to = "${to}"`);
    await writeFile(join(this.#dir, '.curlrc'), [...options, ...targets, 'no-progress-meter', ''].join('\n'));
  }

  /** The text with the test's ports. In a folder, a Gateway's listener on port 443 is served at 10443. */
  #local(text: string): string {
    return text
      .replaceAll(/port: 443(?=,?\s+protocol:)/g, 'port: 10443')
      .replaceAll(/(?<=[:/'] ?)\d{4,5}\b/g, (port) => String(this.#ports[port] ?? port));
  }

  async #save(path: string, text: string): Promise<void> {
    await renameIntoPlace(join(this.#dir, dirname(path)), basename(path), text);
    this.#isChanged = true;
  }

  /** Saves a configuration, with one more snippet by which HAProxy shows that it runs it. */
  async #configure(text: string): Promise<void> {
    const host = `mark-${++this.#marks}.localhost`;
    const config = parseDocument(text);
    const snippet = [
      ...(config.has('spec') ? ['spec'] : []),
      'templateSnippets',
      'frontend-before-mark',
      'template',
    ];
    config.setIn(snippet, `http-request return status 200 if { req.hdr(host) ${host} }\n`);
    await this.#save(SETTINGS, config.toString());
    this.#settings = text;
    await this.#untilServed(host);
  }

  /** Waits until HAProxy serves an Ingress that was written after the reader's files, and returns its host. */
  async #settle(): Promise<string> {
    const host = `mark-${++this.#marks}.localhost`;
    await this.#save(`${OBJECTS}/${MARK}`, asYaml([ingress('mark', { host, service: 'shop' })]));
    await this.#untilServed(host);
    this.#isChanged = false;
    return host;
  }

  /** Deletes files of objects. A deletion takes longer to count than a new file, so the mark for it is a deletion too. */
  async #remove(isMeant: (name: string) => boolean): Promise<void> {
    const host = await this.#settle();
    const objects = join(this.#dir, OBJECTS);
    const names = (await readdir(objects)).filter((name) => name !== MARK && isMeant(name));
    for (const name of [...names, MARK]) await rm(join(objects, name));
    await this.#untilServed(host, false);
  }

  async #untilServed(host: string, isWanted = true): Promise<void> {
    const isServed = async () => (await request(this.#run.port, { host, path: '/' })).status === 200;
    await until(async () => (await isServed()) === isWanted, { deadlineMs: POLL.timeout }).catch(
      (error: unknown) => {
        throw new Error(`the change is not served: ${JSON.stringify(this.problems())}`, { cause: error });
      },
    );
  }

  async #type(command: string, answer: string): Promise<void> {
    if (answer === '') {
      expect(await this.#shell(command), command).toMatchObject({ exitCode: 0 });
      this.#isChanged = true;
      return;
    }
    const output = async () => `${(await this.#shell(command)).all.replaceAll(/[ \r]+$/gm, '').trimEnd()}\n`;
    // A change that takes a reload may arrive after the mark, and `haptic` reports one after its check. Other answers are right at once.
    const mayBeLate = this.#isChanged || command.startsWith('npx ');
    if (this.#isChanged) await this.#settle();
    if (mayBeLate) await expect.poll(output, { ...POLL, message: command }).toMatch(patternOf(answer));
    else expect(await output(), command).toMatch(patternOf(answer));
  }

  #shell(command: string) {
    const { env } = this.#run;
    const own = {
      PATH: `${this.#dir}${delimiter}${env['PATH']}`,
      CURL_HOME: this.#dir,
      KUBECONFIG: '/dev/null',
      no_proxy: '*',
    };
    const options = { cwd: this.#dir, env: { ...env, ...own }, extendEnv: false, timeout: 120_000 };
    return execa('bash', ['-c', command], { ...options, stdin: 'ignore', all: true, reject: false });
  }
}
