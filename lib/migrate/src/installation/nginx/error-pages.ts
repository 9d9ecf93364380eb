import { listAt, textAt } from '../../fields.ts';
import { differs } from '../carried.ts';
import { findNamed } from '../installation.ts';
import { commas, type OldSettings, type Translator } from '../old-settings.ts';
import { features } from './rules.ts';

/** The Service of `--default-backend-service`, with its first port. */
export function defaultBackendOf(
  old: OldSettings,
): { namespace: string; service: string; port: number } | undefined {
  const reference = old.flag('default-backend-service');
  const [, namespace, service] = /^([a-z\d-]+)\/([a-z\d-]+)$/.exec(reference) ?? [];
  const port = Number(
    textAt(listAt(findNamed(old.inventory, 'Service', reference), 'spec.ports')[0], 'port') || 80,
  );
  return namespace && service ? { namespace, service, port } : undefined;
}

export const errorPages: Translator = (value, old) => {
  const statuses = commas(value)
    .map(Number)
    .filter((status) => status >= 400 && status < 600);
  const backend = defaultBackendOf(old);
  if (backend === undefined) {
    return old.installation.workload
      ? differs(
          'without a default backend, ingress-nginx replaces these answers by its stock page; HAPTIC passes them on',
        )
      : {
          kind: 'missing',
          message: 'it needs the flag --default-backend-service, and the flags were not read',
        };
  }
  const errorService = {
    backend,
    statuses,
    ...(old.isOn('disable-proxy-intercept-errors') && { ownOnly: true }),
  };
  return features(
    'defaults',
    { errorService },
    'the Service gets no X-Namespace, X-Ingress-Name and X-Service-Name',
  );
};
