import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { json } from 'node:stream/consumers';
import { Refused, type MergedConfig } from '@haptic/core/contract';
import { API_PATH, printable } from '@haptic/inspect/client';

/** A controller's response to the `status` query. */
export interface RemoteStatus {
  readonly isLeader: boolean;
  readonly watches: MergedConfig['watchedResources'];
}

/** A running controller. */
export class Remote implements AsyncDisposable {
  readonly name: string;
  /** Opens a connection to the controller's inspection API. */
  readonly connect: () => Promise<Duplex>;
  readonly #close: () => Promise<void>;

  constructor(name: string, connect: () => Promise<Duplex>, close = (): Promise<void> => Promise.resolve()) {
    this.name = name;
    this.connect = connect;
    this.#close = close;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#close();
  }

  /** @param name A question of `inspect`, or the whole path of another plugin's. @throws Refused with the controller's reason */
  async ask<Answer>(name: string, question: object, signal: AbortSignal): Promise<Answer> {
    const socket = await this.connect();
    try {
      const { status, body } = await post(
        socket,
        name.startsWith('/') ? name : API_PATH + name,
        question,
        signal,
      ).catch((error: Error) => {
        throw new Error(`${this.name} gave no answer: ${printable(error.message)}`);
      });
      if (status === 200) return body as Answer;
      if (status === 404 && name.startsWith('/impact/'))
        throw new Refused(
          `${this.name} does not answer this: its plugin "impact" or its debug pages are off`,
        );
      if (status === 404)
        throw new Refused(
          `${this.name} does not answer questions: it is of an earlier release, or its debug pages are off`,
        );
      throw new Refused(printable(String((body as { readonly error?: unknown }).error)));
    } finally {
      socket.destroy();
    }
  }
}

async function post(socket: Duplex, path: string, question: object, signal: AbortSignal) {
  const headers = { host: 'localhost', 'content-type': 'application/json' };
  const sent = request({ method: 'POST', path, headers, signal, createConnection: () => socket });
  // Ignore request errors here: they also surface when the response body is read.
  sent.on('error', () => {}).end(JSON.stringify(question));
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  if (!response.headers['content-type']?.includes('json'))
    throw new Error('this is no controller; expected the URL that `haptic up` prints after "page:"');
  return { status: response.statusCode, body: await json(response) };
}

/** A client for the controller at a URL. It must be a loopback URL, since the inspection API answers nowhere else. */
export function atUrl(text: string): Remote {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  if (url?.protocol !== 'http:' || !['localhost', '127.0.0.1', '[::1]'].includes(url.hostname)) {
    throw new Refused('--controller: expected a URL of this machine, such as http://localhost:8080');
  }
  const host = url.hostname === '[::1]' ? '::1' : '127.0.0.1';
  return new Remote(url.origin, () => Promise.resolve(connect({ host, port: Number(url.port || 80) })));
}
