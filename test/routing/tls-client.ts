import { once } from 'node:events';
import { get, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { connect, type ConnectionOptions, type PeerCertificate } from 'node:tls';

/** What a client sees of a handshake. */
export interface Handshake {
  /** Common name of the server's certificate. */
  readonly certificate: string;
  readonly protocol: string | null;
  /** The protocol chosen by ALPN. */
  readonly alpn: string | false | null;
}

/** Connects to a port of the loopback interface. Certificates are not checked. */
export async function handshake(
  port: number,
  servername: string,
  options: ConnectionOptions = {},
): Promise<Handshake> {
  const socket = connect({ port, host: '127.0.0.1', servername, rejectUnauthorized: false, ...options });
  try {
    await once(socket, 'secureConnect');
    const { subject }: Partial<PeerCertificate> = socket.getPeerCertificate();
    return {
      certificate: String(subject?.CN),
      protocol: socket.getProtocol(),
      alpn: socket.alpnProtocol,
    };
  } finally {
    socket.destroy();
  }
}

export interface SecureRequest extends Omit<ConnectionOptions, 'path'> {
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface SecureAnswer {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly certificate: string;
  readonly resumed: boolean;
  /** For the option `session` of a later request. */
  readonly session: Buffer | undefined;
}

/** Sends one request on a new connection. The server name is the host, unless the options name another. */
export async function secureGet(
  port: number,
  host: string,
  { path = '/', headers = {}, ...options }: SecureRequest = {},
): Promise<SecureAnswer> {
  const socket = connect({
    port,
    host: '127.0.0.1',
    servername: host,
    rejectUnauthorized: false,
    ...options,
  });
  let session: Buffer | undefined;
  socket.on('session', (ticket: Buffer) => (session = ticket));
  try {
    await once(socket, 'secureConnect');
    const { subject }: Partial<PeerCertificate> = socket.getPeerCertificate();
    const seen = { certificate: String(subject?.CN), resumed: socket.isSessionReused() };
    const request = get({ createConnection: () => socket, path, headers: { host, ...headers } });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return {
      ...seen,
      status: response.statusCode,
      headers: response.headers,
      body: await text(response),
      session,
    };
  } finally {
    socket.destroy();
  }
}
