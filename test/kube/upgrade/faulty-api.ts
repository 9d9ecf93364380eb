import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { ApiError, type KubeApi, type Method } from '@haptic/kube';

/** How a request fails. Without a fault it is passed on. */
export type Fault = number | 'cut' | 'silence' | undefined | void;

/** A server in front of an API server. `faultOf` gets each request without its namespace, such as `GET pods`. */
export function faultyApi(
  api: KubeApi,
  faultOf: (request: string) => Fault | Promise<Fault>,
  silenced?: () => void,
): Server {
  async function answer(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { method, url: path = '', headers } = request;
    const sent = await text(request);
    const fault = await faultOf(`${method} ${path.replace(/.*\/namespaces\/[^/]+\//, '')}`);
    if (fault === 'cut') return response.destroy();
    if (fault === 'silence') return silenced?.();
    if (fault !== undefined) throw new ApiError(fault, '', 'a fault of the test');
    const body =
      sent === '' ? {} : { body: JSON.parse(sent) as unknown, contentType: headers['content-type']! };
    const call = { method: method as Method, path, headers: { accept: headers.accept! }, ...body };
    return response.end(JSON.stringify(await api.json(call)));
  }
  return createServer((request, response) => {
    answer(request, response).catch((error: Error) => {
      response
        .writeHead(error instanceof ApiError ? error.code : 502)
        .end(JSON.stringify({ message: error.message }));
    });
  });
}

export function relayKubeconfig(port: number): string {
  return JSON.stringify({
    'current-context': 'relay',
    contexts: [{ name: 'relay', context: { cluster: 'relay' } }],
    clusters: [{ name: 'relay', cluster: { server: `http://127.0.0.1:${port}` } }],
  });
}
