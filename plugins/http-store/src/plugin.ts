import {
  API_VERSION,
  CONTENT_SOURCE,
  definePlugin,
  STATE_STORE,
  TEMPLATE_NAMES,
  type PluginDefinition,
  ContentMissing,
  type ContentReader,
  type TemplateGlobal,
} from '@haptic/core/contract';
import { isHostPattern, parseCidr } from '@haptic/tls';
import { z } from 'zod';
import { HttpContents } from './contents/http-contents.ts';
import { KeptContents } from './contents/kept-contents.ts';
import type { Lookup } from './network/connector.ts';
import { Fetcher } from './network/fetcher.ts';
import type { Random } from './contents/refresher.ts';
import { parseFetchOptions } from './fetch-options.ts';
import { parseUrl, redacted } from './network/url.ts';

/** Name resolution and random numbers, which tests replace. */
export interface World {
  readonly lookup?: Lookup;
  readonly random: Random;
}

/** Creates the plugin. Tests replace the resolver and the random numbers. */
export function httpStore({ lookup, random }: World): PluginDefinition<typeof options> {
  return definePlugin({
    name: 'http-store',
    apiVersion: API_VERSION,
    options,
    async setup(
      { use, tryUse, provide, log, meter, clock, health, onDispose },
      { maxUrls, ...rules },
    ): Promise<void> {
      const kept = new KeptContents(tryUse(STATE_STORE), log, clock);
      const fetcher = new Fetcher({ ...rules, userAgent: 'haptic', lookup });
      const contents = new HttpContents({ fetcher, rules, kept, clock, log, meter, random });
      onDispose(() => contents.close());
      use(TEMPLATE_NAMES).global(httpGlobal(maxUrls));
      provide(CONTENT_SOURCE, contents);
      health('contents', () => contents.problem());
      await kept.load();
    },
  });
}

function fetcher(contents: ContentReader, maxUrls: number): (...args: readonly unknown[]) => unknown {
  const asked = new Set<string>();
  return (...args) => {
    const [address, options] = args;
    if (args.length < 1 || args.length > 2) throw new Error('expected fetch(url, options?)');
    if (typeof address !== 'string') throw new Error('expected a URL as text');
    const url = parseUrl(address);
    const { how, fallback } = parseFetchOptions(options);
    if (asked.add(url.href).size > maxUrls) {
      throw new Error(`templates ask for more than ${maxUrls} URLs (\`maxUrls\` of the plugin http-store)`);
    }
    const text = contents.read(url.href, how);
    if (text === undefined && how.critical) {
      throw new ContentMissing(`${redacted(url)} is critical, and no content of it was accepted yet`);
    }
    return text ?? fallback;
  };
}

/** The global `http` of templates. */
export function httpGlobal(maxUrls: number): TemplateGlobal {
  return {
    name: 'http',
    doc: 'Contents of URLs, kept up to date; a render sees what was accepted last.',
    members: [
      {
        name: 'fetch',
        doc: 'fetch(url, {interval, timeout, maxSize, default, critical}?) → text, or the default, while nothing was accepted',
      },
    ],
    build: ({ contents }) => Object.freeze({ fetch: fetcher(contents, maxUrls) }),
  };
}

const host = z
  .string()
  .refine(
    isHostPattern,
    'expected a host in lower case, "*.example.com" for all below it, or "*" for every public one',
  );

const addresses = z
  .string()
  .refine((text) => parseCidr(text) !== undefined, 'expected an address or a CIDR such as "10.1.0.0/16"');

const options = z.strictObject({
  /** Allowed hosts, redirects included. Default: none. */
  allowHosts: z.array(host).default([]),
  /** Allowed addresses besides public ones. */
  allowAddresses: z.array(addresses).default([]),
  /** Maximum number of URLs in one render. */
  maxUrls: z.int().min(1).max(1_000).default(32),
});
