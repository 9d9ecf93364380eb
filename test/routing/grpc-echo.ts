import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import type { KeyPair } from '../cluster/certificates.ts';
import { onCleanup } from '../haproxy/cleanup.ts';

const encode = (text: string): Buffer => Buffer.from(text);

/** A gRPC server with two methods that return what they get. The message "fail" gives the status NOT_FOUND. */
export async function grpcServer(pair?: KeyPair): Promise<number> {
  const server = new grpc.Server();
  const once: grpc.handleUnaryCall<string, string> = ({ request }, answer) =>
    answer(request === 'fail' ? { code: grpc.status.NOT_FOUND, details: 'as asked' } : null, request);
  const each: grpc.handleBidiStreamingCall<string, string> = (call) => void call.pipe(call);
  server.register('/Echo/Once', once, encode, String, 'unary');
  server.register('/Echo/Each', each, encode, String, 'bidi');
  onCleanup(() => server.forceShutdown());
  const credentials = pair
    ? grpc.ServerCredentials.createSsl(null, [
        { cert_chain: encode(pair.cert), private_key: encode(pair.key) },
      ])
    : grpc.ServerCredentials.createInsecure();
  return promisify(server.bindAsync.bind(server))('127.0.0.1:0', credentials);
}

export interface GrpcClient {
  once(message: string): Promise<string | undefined>;
  each(): grpc.ClientDuplexStream<string, string>;
}

/** Speaks TLS if there is an authority. */
export function grpcClient(port: number, host: string, authority?: string): GrpcClient {
  const credentials = authority
    ? grpc.credentials.createSsl(encode(authority))
    : grpc.credentials.createInsecure();
  const options = {
    'grpc.default_authority': host,
    'grpc.ssl_target_name_override': host,
    'grpc.enable_http_proxy': 0,
  };
  const client = new grpc.Client(`ipv4:127.0.0.1:${port}`, credentials, options);
  onCleanup(() => client.close());
  return {
    once: (message) =>
      new Promise((resolve, reject) => {
        client.makeUnaryRequest('/Echo/Once', encode, String, message, (error, answer) =>
          error ? reject(error) : resolve(answer),
        );
      }),
    each: () => client.makeBidiStreamRequest('/Echo/Each', encode, String),
  };
}
