import type { KubeObject } from '@haptic/core/contract';
import { kubeObject } from '../support/objects.ts';

export interface ServerOptions {
  readonly namespace?: string;
  readonly port?: number;
  readonly keywords?: readonly string[];
  /** A header of every answer, whose place in the files names no object; HAProxy takes no `refuse`, the template no `fail`. */
  readonly note?: string;
}

/** An Ingress for the small templates of this folder: its spec lists its one server. */
export function serverIngress(name: string, options: ServerOptions = {}): KubeObject {
  const { namespace = 'shop', port = 8080, keywords = [], note } = options;
  const server = { name: 's', address: '127.0.0.1', port, state: 'ready', keywords, guid: `srv:${name}:s` };
  const spec = { servers: [server], ...(note !== undefined && { note }) };
  return kubeObject(
    'networking.k8s.io/v1',
    'Ingress',
    name,
    { spec },
    { namespace, metadata: { uid: name } },
  );
}
