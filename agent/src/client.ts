import { request, type ClientRequest, type IncomingMessage, type RequestOptions } from 'node:http';
import { request as secureRequest } from 'node:https';
import { Retry } from '@haptic/core/contract';
import { clientTlsOptions, readCredentials, type CredentialFiles } from '@haptic/tls';
import { connectionMismatch, hasCode, LIMITS, stateSchema, type AgentState } from './protocol/index.ts';
import type { ListenAddress } from './api/listen.ts';

/** Credentials for an agent: at least one of the two. */
export interface AskSecrets {
  readonly token?: string | undefined;
  /** The certificate of a controller, and the DNS name in the certificate of the agent. */
  readonly tls?: (CredentialFiles & { readonly agentName: string }) | undefined;
}

/** How many characters of an unexpected response an error message quotes. */
const LONGEST_EXCERPT = 500;

/** Requests the state of an agent, for the command line and for probes. @throws Retry when the agent does not answer properly. */
export async function askState(
  address: ListenAddress,
  secrets: AskSecrets,
  query: { readonly verify?: boolean; readonly plan?: boolean } = {},
): Promise<AgentState> {
  const flags = `verify=${Number(query.verify ?? false)}&plan=${Number(query.plan ?? false)}`;
  const { status, body } = await get(address, `/v1/state?${flags}`, secrets);
  if (status !== 200) throw new Retry(`the agent answers ${status}: ${body.slice(0, LONGEST_EXCERPT)}`);
  const state = stateSchema.safeParse(parsed(body));
  if (!state.success)
    throw new Retry(`expected the state of an agent, received ${body.slice(0, LONGEST_EXCERPT)}`);
  return state.data;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function get(
  address: ListenAddress,
  path: string,
  { token, tls }: AskSecrets,
): Promise<{ status: number; body: string }> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const options = { ...address, path, headers, timeout: 30_000, agent: false };
  return new Promise((resolve, reject) => {
    const call = begin(options, tls).once('response', (response: IncomingMessage) => {
      const chunks: Buffer[] = [];
      let size = 0;
      response.on('data', (chunk: Buffer) => {
        size += chunk.byteLength;
        if (size <= LIMITS.body) return void chunks.push(chunk);
        reject(new Retry('the answer is too long'));
        call.destroy();
      });
      response.on('error', () => reject(new Retry('the connection ended in the middle of the answer')));
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks).toString() }),
      );
    });
    call.on('timeout', () => call.destroy(new Retry('no answer within 30 s')));
    call.on('error', (error: NodeJS.ErrnoException) => reject(explained(error, address, tls)));
    call.end();
  });
}

const NOT_LISTENING = ['ECONNREFUSED', 'ENOENT'];

/** Adds the likely cause to a connection error. A server that refuses the certificate of a client closes the connection without a reason. */
function explained(error: NodeJS.ErrnoException, address: ListenAddress, tls: AskSecrets['tls']): Error {
  const place = 'port' in address ? `${address.host}:${address.port}` : address.socketPath;
  const mismatch = 'port' in address ? connectionMismatch(error, tls !== undefined) : undefined;
  if (mismatch !== undefined) {
    const message =
      mismatch === 'expects_tls'
        ? `${place} ended the connection without an answer to plain HTTP: an agent with certificates expects https there, give --tls-cert, --tls-key and --tls-ca of a controller`
        : `${place} speaks no TLS: an agent without certificates expects plain HTTP there, leave out --tls-cert, --tls-key and --tls-ca and give its --token-file`;
    return new Retry(message, { cause: error });
  }
  if (hasCode(error, NOT_LISTENING)) return new Retry(`no agent listens on ${place}`, { cause: error });
  if (tls === undefined || error.code !== 'ECONNRESET') return error;
  const message = 'the agent ended the connection; if it refused the certificate, its log says why';
  return new Retry(message, { cause: error });
}

function begin(options: RequestOptions, tls: AskSecrets['tls']): ClientRequest {
  if (tls === undefined) return request(options);
  const { agentName, ...files } = tls;
  return secureRequest({ ...options, ...clientTlsOptions(readCredentials(files, agentName), agentName) });
}
