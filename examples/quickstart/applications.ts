import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import { createServer as createTcpServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { WebSocketServer } from 'ws';

/** A Service of the guides, with the loopback port of each of its pods. */
export interface Application {
  readonly name: string;
  readonly namespace?: string;
  readonly port: { readonly port: number; readonly protocol?: 'UDP' };
  readonly pods: readonly number[];
}

export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Starts the servers that docs/start/laptop.md lists. `vault` serves the given certificate. */
export async function startApplications(
  vault: KeyPair,
): Promise<{ readonly applications: readonly Application[]; readonly stop: () => void }> {
  const stops = new DisposableStack();

  async function listen(server: Server): Promise<number> {
    server.on('connection', (socket: Socket) => socket.on('error', () => undefined).unref());
    stops.defer(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  async function tcp(name: string, port: number, ...servers: readonly Server[]): Promise<Application> {
    return { name, port: { port }, pods: await Promise.all(servers.map(listen)) };
  }

  const echo = createSocket('udp4').on('message', (message, { port, address }) =>
    echo.send(`echo got ${message.toString()}`, port, address),
  );
  stops.defer(() => void echo.close());
  await once(echo.bind(0, '127.0.0.1'), 'listening');

  const applications: readonly Application[] = [
    await tcp('app', 80, web('app', 0), web('app', 1)),
    await tcp('app-v2', 80, web('app-v2')),
    await tcp('api', 80, web('api')),
    { ...(await tcp('blog', 80, web('blog'))), namespace: 'marketing' },
    await tcp('vault', 443, createHttpsServer(vault, answers('vault'))),
    await tcp('grpc', 9090, grpc()),
    await tcp('oauth2-proxy', 4180, createServer(signIn)),
    await tcp('db', 5432, db()),
    { name: 'echo', port: { port: 7, protocol: 'UDP' }, pods: [echo.address().port] },
  ];
  return { applications, stop: () => stops.dispose() };
}

function answers(service: string, pod = 0) {
  return ({ method, url = '/', headers }: IncomingMessage, response: ServerResponse): void => {
    const line = `${service} got ${method} ${url}\n`;
    const all = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\n`);
    response.setHeader('content-type', 'text/plain').setHeader('x-powered-by', 'Node.js');
    const [path] = url.split('?');
    if (path === '/headers') response.end(all.join(''));
    else if (path === '/pod') response.end(`${service}-${pod}\n`);
    else if (path === '/large') response.end('0123456789'.repeat(10_000));
    else if (path === '/slow') setTimeout(() => response.end(line), 3000).unref();
    else if (path === '/flaky' && pod === 1) response.writeHead(503).end('busy\n');
    else response.end(line);
  };
}

function web(service: string, pod = 0): Server {
  const server = createServer(answers(service, pod));
  new WebSocketServer({ server }).on('connection', (socket) => socket.terminate());
  return server;
}

/** Answers every call with an empty message. */
function grpc(): Server {
  return createHttp2Server((_request, response) => {
    response.setHeader('content-type', 'application/grpc');
    response.addTrailers({ 'grpc-status': '0' });
    response.end(Buffer.alloc(5));
  });
}

function db(): Server {
  return createTcpServer((socket) => socket.end('db is ready\n'));
}

/** Stands in for oauth2-proxy and an identity provider: every visitor is signed in as Ada, without a password. */
function signIn({ url = '/', headers }: IncomingMessage, response: ServerResponse): void {
  const { pathname, searchParams } = new URL(url, 'http://localhost');
  if (pathname === '/oauth2/start') {
    const location = encodeURI(searchParams.get('rd') ?? '/');
    response.writeHead(302, { location, 'set-cookie': '_oauth2_proxy=ada; Path=/; HttpOnly' });
  } else if (headers.cookie?.includes('_oauth2_proxy=ada')) {
    response.writeHead(202, { 'x-auth-request-email': 'ada@example.com' });
  } else response.writeHead(401);
  response.end();
}
