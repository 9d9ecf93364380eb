import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { origin, seenBy, type Origin } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { documents, endpoints, ingress, ingressClass, service } from '../support/yaml-objects.ts';

/** A folder of objects for one host, and its server. */
export interface Site {
  readonly dir: string;
  readonly origin: Origin;
  readonly write: (name: string, text: string) => Promise<void>;
}

export const HOST = 'app.example';

/** A folder with an Ingress for `app.example` in `app.yaml`, its Service and the server `app`. */
export async function site(): Promise<Site> {
  const dir = await tempDir();
  const app = await origin('app');
  const write = (name: string, text: string): Promise<void> => writeFile(join(dir, name), text);
  await write('class.yaml', ingressClass);
  await write('app.yaml', ingress('app', HOST, { '/': 'app' }));
  await write('backend.yaml', documents(service('app'), endpoints('app', app.port)));
  return { dir, origin: app, write };
}

/** Replaces a file by a rename, as most editors do. */
export async function renameIntoPlace(dir: string, name: string, text: string): Promise<void> {
  const staged = join(dir, `.${name}.tmp`);
  await writeFile(staged, text);
  await rename(staged, join(dir, name));
}

/** The name of the server that answers a request with 200, or else the status. */
export async function answer(port: number, host: string = HOST, path = '/'): Promise<string | number> {
  const response = await request(port, { host, path });
  return response.status === 200 ? seenBy(response).origin : response.status;
}
