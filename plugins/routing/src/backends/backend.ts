import { flatText, lastResult, NONE, perObject } from '@haptic/collections';
import { digest } from '../model/digest.ts';
import type { BackendFeatures } from '../features/backend-model.ts';
import { quoted } from '../model/quoted.ts';
import type { BackendRef } from '../model/route.ts';

const kubernetesName = /^[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?$/;

/** Why a backend reference is invalid, or undefined. */
export function backendProblem({ namespace, service, port }: BackendRef): string | undefined {
  if (!kubernetesName.test(namespace)) return `${quoted(namespace)} is no namespace`;
  if (!kubernetesName.test(service)) return `${quoted(service)} is no Service's name`;
  if (!Number.isInteger(port) || port < 1 || port > 65_535) return `${port} is no port`;
  return undefined;
}

/**
 * The unique name of the HAProxy backend: namespace, Service and port joined by `_`, which Kubernetes names cannot
 * contain. A digest is appended if the reference has further options.
 */
export function backendName(ref: BackendRef): string {
  const name = flatText(ref.namespace, '_', ref.service, '_', ref.port);
  const { profile = '', serverKeywords = NONE, features } = ref;
  if (features && Object.keys(features).length > 0)
    return `${name}_${digestWith(features)(profile, serverKeywords)}`;
  if (profile === '' && serverKeywords.length === 0) return name;
  return `${name}_${digest(JSON.stringify([profile, serverKeywords])).slice(0, 16)}`;
}

/** Cached per features object, which many backends share. */
const digestWith = perObject((features: BackendFeatures) =>
  lastResult((profile: string, keywords: readonly string[]) => {
    // Leave the PEM text out of the digest, so that renewing a client certificate does not rename the backend.
    const text = JSON.stringify([profile, keywords, features], (key, value: unknown) =>
      key === 'pem' ? '' : value,
    );
    return digest(text).slice(0, 16);
  }),
);
