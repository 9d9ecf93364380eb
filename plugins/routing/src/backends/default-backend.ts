import { describeValue, Refused, type GlobalInput } from '@haptic/core/contract';
import { backendName, backendProblem } from './backend.ts';
import type { BackendRef } from '../model/route.ts';
import { isExternalName, servicePort } from '../model/service-port.ts';
import type { RouteWarning } from '../service.ts';
import type { UsedBackend } from './used-backend.ts';

export interface DefaultBackend {
  /** For requests that match no route; undefined if they are answered 404. */
  readonly backend?: UsedBackend;
  readonly warnings: readonly RouteWarning[];
}

/** The Service of `settings.defaultBackend`. */
export function defaultBackend(input: Pick<GlobalInput, 'settings' | 'view'>): DefaultBackend {
  const setting = input.settings['defaultBackend'] ?? '';
  if (setting === '') return { warnings: [] };
  const ref = parseReference(setting);
  const problem = problemOf(ref, input);
  if (problem !== undefined) {
    const object = { apiVersion: 'v1', kind: 'Service', namespace: ref.namespace, name: ref.service };
    const message = `settings.defaultBackend: ${problem}; requests without a rule are answered 404`;
    return { warnings: [{ object, reason: 'DefaultBackendMissing', message }] };
  }
  return { backend: { name: backendName(ref), ref, objects: [] }, warnings: [] };
}

function parseReference(setting: unknown): BackendRef {
  const parts = typeof setting === 'string' ? /^([^/]+)\/([^:]+):(\d+)$/.exec(setting) : null;
  const [, namespace = '', service = '', port] = parts ?? [];
  const ref = { namespace, service, port: Number(port) };
  if (backendProblem(ref) === undefined) return ref;
  const message = `expected namespace, Service and port number, such as "web/not-found:80", got ${describeValue(setting)}`;
  throw new Refused([{ where: 'settings.defaultBackend', message }]);
}

function problemOf(
  ref: BackendRef,
  { settings, view }: Pick<GlobalInput, 'settings' | 'view'>,
): string | undefined {
  const service = view.watch('services').get(ref.namespace, ref.service);
  if (service === undefined) return 'the Service does not exist, or its namespace is not watched';
  if (isExternalName(service)) {
    return settings['externalNames'] === true ? undefined : 'type ExternalName needs settings.externalNames';
  }
  return servicePort(service, { number: ref.port }) ? undefined : `the Service has no port ${ref.port}`;
}
