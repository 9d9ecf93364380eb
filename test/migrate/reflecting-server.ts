import { promisify } from 'node:util';
import { Server, ServerCredentials, type ServerDuplexStream } from '@grpc/grpc-js';
import { onCleanup } from '../haproxy/cleanup.ts';

/** A field of a protobuf message. Numbers are below 128, and other values shorter than 16 KiB. */
function field(number: number, ...value: readonly (string | number | Buffer)[]): Buffer {
  if (typeof value[0] === 'number') return Buffer.from([number << 3, value[0]]);
  const bytes = Buffer.concat(value.map((part) => Buffer.from(part as string)));
  const length = bytes.length < 128 ? [bytes.length] : [(bytes.length & 127) | 128, bytes.length >> 7];
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...length]), bytes]);
}

/** The descriptor of `service Echo { rpc Chat(stream Line) returns (stream Line); }` and `message Line { string text = 1; }`. */
const FILE = Buffer.concat([
  field(1, 'echo.proto'),
  field(4, field(1, 'Line'), field(2, field(1, 'text'), field(3, 1), field(4, 1), field(5, 9))),
  field(
    6,
    field(1, 'Echo'),
    field(2, field(1, 'Chat'), field(2, '.Line'), field(3, '.Line'), field(5, 1), field(6, 1)),
  ),
  field(12, 'proto3'),
]);

const LIST_SERVICES = field(7, '*')[0]!;

function reflect(question: Buffer): Buffer {
  const kind = question[0] === field(1, '')[0] ? question[2 + question[1]!] : question[0];
  return kind === LIST_SERVICES ? field(6, field(1, field(1, 'Echo'))) : field(4, field(1, FILE));
}

/** Starts a gRPC server with reflection, whose method `Echo/Chat` returns each message. Returns its port. */
export async function reflectingServer(): Promise<number> {
  const server = new Server();
  const same = (bytes: Buffer): Buffer => bytes;
  const stream = (path: string, answer: (message: Buffer) => Buffer): boolean =>
    server.register(
      path,
      (call: ServerDuplexStream<Buffer, Buffer>) =>
        void call.on('data', (message: Buffer) => call.write(answer(message))).on('end', () => call.end()),
      same,
      same,
      'bidi',
    );
  stream('/grpc.reflection.v1.ServerReflection/ServerReflectionInfo', reflect);
  stream('/Echo/Chat', same);
  onCleanup(() => server.forceShutdown());
  return promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
}
