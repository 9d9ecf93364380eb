import { describeValue, Refused, type GlobalInput } from '@haptic/core/contract';
import { backendName, backendProblem } from './backend.ts';
import type { BackendRef } from './route.ts';
import { isExternalName, servicePort } from './service-port.ts';
import type { RouteWarning } from './service.ts';
import type { UsedBackend } from './used-backend.ts';

interface WithDefault {
  /** The backends of routes, and the default backend. */
  readonly backends: readonly UsedBackend[];
  /** The backend for requests that match no route; undefined if they are answered 404. */
  readonly name?: string;
  readonly warnings: readonly RouteWarning[];
}

/** Adds the Service of `settings.defaultBackend` to the backends. */
export function withDefaultBackend(
  backends: readonly UsedBackend[],
  input: Pick<GlobalInput, 'settings' | 'view'>,
): WithDefault {
  const setting = input.settings['defaultBackend'] ?? '';
  if (setting === '') return { backends, warnings: [] };
  const ref = parseReference(setting);
  const problem = problemOf(ref, input);
  if (problem !== undefined) {
    const object = { apiVersion: 'v1', kind: 'Service', namespace: ref.namespace, name: ref.service };
    const message = `settings.defaultBackend: ${problem}; requests without a rule are answered 404`;
    return { backends, warnings: [{ object, reason: 'DefaultBackendMissing', message }] };
  }
  const name = backendName(ref);
  const isUsed = backends.some((used) => used.name === name);
  return { backends: isUsed ? backends : [...backends, { name, ref, objects: [] }], name, warnings: [] };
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
