import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { isatty } from 'node:tty';
import { z } from 'zod';
import type { KubeConfig } from './load.ts';

const answer = z.object({
  apiVersion: z.string(),
  kind: z.literal('ExecCredential'),
  status: z.object({
    token: z.string().min(1).optional(),
    clientCertificateData: z.string().min(1).optional(),
    clientKeyData: z.string().min(1).optional(),
    expirationTimestamp: z.iso.datetime({ offset: true }).nullish(),
  }),
});

export interface ExecCredential {
  readonly token: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}

/**
 * Time limit for a credential plugin. client-go waits for ever, but a plugin that hangs would stop the controller without a
 * message.
 */
const LONGEST_RUN_MS = 60_000;

/** Runs the credential plugin of a kubeconfig. A credential is kept until it expires or the server answers 401. */
export class ExecPluginRunner {
  readonly #config: KubeConfig;
  readonly #signal: AbortSignal;
  #credential: Promise<ExecCredential> | undefined;
  #expires = Infinity;

  /** @param signal Ends a running plugin. */
  constructor(config: KubeConfig, signal: AbortSignal) {
    this.#config = config;
    this.#signal = signal;
  }

  current(): Promise<ExecCredential> {
    if (this.#credential === undefined || Date.now() > this.#expires) {
      const running = this.#run();
      this.#credential = running;
      this.#expires = Infinity;
      running.catch(() => this.discard(running));
    }
    return this.#credential;
  }

  /** Drops the cached credential, so that the next request runs the exec plugin again. */
  discard(credential = this.#credential): void {
    if (this.#credential === credential) this.#credential = undefined;
  }

  async #run(): Promise<ExecCredential> {
    const { exec } = this.#config.user;
    const { command = '', args = [], env = [], apiVersion = '' } = exec ?? {};
    const isInteractive = exec?.interactiveMode !== 'Never' && isatty(0);
    if (exec?.interactiveMode === 'Always' && !isInteractive) {
      throw new Error(`exec plugin ${command} needs a terminal`);
    }
    const cluster = exec?.provideClusterInfo && clusterInfo(this.#config);
    const info = {
      kind: 'ExecCredential',
      apiVersion,
      spec: { interactive: isInteractive, ...(cluster && { cluster }) },
    };
    const plugin = spawn(command, args, {
      env: {
        ...this.#config.environment,
        ...Object.fromEntries(env.map(({ name, value }) => [name, value])),
        KUBERNETES_EXEC_INFO: JSON.stringify(info),
      },
      stdio: [isInteractive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
      timeout: LONGEST_RUN_MS,
      killSignal: 'SIGKILL',
      signal: this.#signal,
    });
    const ended = new Promise<void>((resolve, reject) => {
      plugin.on('error', (error) => reject(new Error(`exec plugin ${command}: ${error.message}`)));
      plugin.on('exit', (_, signal) => {
        if (signal === null) return;
        reject(new Error(`exec plugin ${command} ended with ${signal}`));
        // Close the pipe: child processes of the plugin may outlive it and keep it open.
        plugin.stdout.destroy();
      });
      plugin.on('close', (code) => {
        if (code === 0) resolve();
        else reject(new Error(`exec plugin ${command} ended with exit code ${code}`));
      });
    });
    const [output] = await Promise.all([text(plugin.stdout), ended]);
    const { status, apiVersion: answered } = parseAnswer(command, output);
    if (answered !== apiVersion)
      throw new Error(`exec plugin ${command} answered as ${answered}, not ${apiVersion}`);
    if (status.expirationTimestamp) this.#expires = Date.parse(status.expirationTimestamp);
    return { token: status.token, cert: status.clientCertificateData, key: status.clientKeyData };
  }
}

/** Parses a credential plugin's output. Errors never quote it, since it holds the credential. */
function parseAnswer(command: string, output: string): z.output<typeof answer> {
  let parsed: unknown;
  try {
    parsed = JSON.parse(output);
  } catch {
    throw new Error(`exec plugin ${command} did not print JSON`);
  }
  const credential = answer.safeParse(parsed);
  if (!credential.success)
    throw new Error(`exec plugin ${command} did not print an ExecCredential with a status`);
  const { token, clientCertificateData: cert, clientKeyData: key } = credential.data.status;
  if ((cert === undefined) !== (key === undefined) || (token ?? cert) === undefined) {
    throw new Error(`exec plugin ${command} printed neither a token nor a certificate with its key`);
  }
  return credential.data;
}

function clusterInfo({ server, cluster }: KubeConfig): object {
  const authority = cluster['certificate-authority-data'];
  return {
    server,
    'tls-server-name': cluster['tls-server-name'],
    'insecure-skip-tls-verify': cluster['insecure-skip-tls-verify'] || undefined,
    'certificate-authority-data': authority && Buffer.from(authority).toString('base64'),
    'proxy-url': cluster['proxy-url'],
    config: cluster.extensions.find(({ name }) => name === 'client.authentication.k8s.io/exec')?.extension,
  };
}
