import { type JsonObject } from '@haptic/core/contract';
import { at, listAt } from '../fields.ts';
import { setting, type Entry } from './carried.ts';
import type { OldSettings } from './old-settings.ts';

/**
 * The old controllers allow what HAPTIC has to be told to. Returns the permissions that a trial has asked for and that the settings lack,
 * so the values grant only what is in use.
 * @param messages The problems of the Ingresses in the trial
 * @param decided The settings that the operator or the old installation has decided on
 */
export function askedPermissions(
  messages: readonly string[],
  olds: readonly OldSettings[],
  decided: JsonObject,
  settings: JsonObject,
): Entry[] {
  const text = messages.join('\n');
  const asks = (path: string): boolean =>
    text.includes(`settings.${path}`) && at(decided, path) === undefined && at(settings, path) !== true;
  const entry = (path: string, value: boolean | string[], why: string): Entry => ({
    name: `settings.${path}`,
    value: String(value),
    ...setting(path, value),
    kind: 'differs',
    message: why,
  });
  const listed = listAt(settings, 'features.otherNamespaces');
  const services = [
    ...new Set(
      text.matchAll(/(?:leads to|does not allow) the Service ([\w-]+\/[\w-]+)/g).map(([, name]) => name!),
    ),
  ].filter((name) => !listed.includes(name));
  // Since 1.12, ingress-nginx refuses Secrets of other namespaces by default.
  const mayCross = olds.every(
    ({ installation, minorVersion = 0 }) => installation.controller !== 'ingress-nginx' || minorVersion < 12,
  );
  return [
    asks('externalNames') &&
      entry(
        'externalNames',
        true,
        'Ingresses call hosts outside the cluster. As today, their authors can reach every address that the proxy reaches',
      ),
    asks('annotations.crossNamespace') &&
      mayCross &&
      entry(
        'annotations.crossNamespace',
        true,
        'Ingresses use objects of other namespaces. As today, their authors can name any Secret',
      ),
    asks('features.otherNamespaces') &&
      services.length > 0 &&
      entry(
        'features.otherNamespaces',
        services.toSorted(),
        'Ingresses of other namespaces call these Services. Add further ones to this list when they come',
      ),
  ].filter((one) => one !== false);
}
