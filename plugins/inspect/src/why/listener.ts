import { didYouMean, isJsonObject, Refused, type JsonObject } from '@haptic/core/contract';
import type { Served } from '../served.ts';
import type { Trace } from './trace.ts';

/** Where requests of one scheme arrive. */
export interface Entrance {
  readonly portKey: string;
  readonly port: number;
  readonly text: string;
  /** The crt-list, if it speaks TLS. */
  readonly list?: string;
}

/** A group of settings such as `ssl.redirect`; empty if the configuration lacks it. */
export function settingsAt({ input }: Served, ...path: readonly string[]): JsonObject {
  return path.reduce((group, key) => (isJsonObject(group[key]) ? group[key] : {}), input.config.settings);
}

/**
 * The listener for the scheme and port of a request. A Service or load balancer may change the port, so without such a listener the
 * first one of the scheme is taken.
 */
export function entranceOf({ served, request, isSecure }: Trace): Entrance | undefined {
  const all = Object.entries(settingsAt(served, ...(isSecure ? ['ssl'] : []), 'listeners')).map(
    ([name, listener]) => {
      const bind = isJsonObject(listener) && typeof listener['bind'] === 'string' ? listener['bind'] : '';
      return {
        portKey: name.split('-')[0]!,
        port: Number(bind.split(':').at(-1)),
        text: `${name} (${bind})`,
        ...(isSecure && { list: 'https' }),
      };
    },
  );
  const { listener, port, scheme } = request;
  if (listener === undefined) return all.find((entrance) => entrance.port === port) ?? all[0];
  const named = all.find(({ portKey }) => portKey === listener);
  if (named !== undefined) return named;
  throw new Refused(
    `no listener "${listener}" speaks ${scheme}${didYouMean(
      listener,
      all.map(({ portKey }) => portKey),
    )}`,
  );
}
