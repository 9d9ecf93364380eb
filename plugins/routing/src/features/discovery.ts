import type { ContentReader } from '@haptic/core/contract';
import { z } from 'zod';
import { shown } from './wording.ts';

/** A URL that a tenant names. The plugin http-store decides whether it is fetched. */
export const fetchedUrl = z
  .string()
  .max(1024)
  .refine((text) => {
    const url = /^https?:\/\/[!-~]+$/.test(text) ? URL.parse(text) : null;
    return url !== null && url.username + url.password === '' && !text.includes('#');
  }, 'expected an http or https URL without user and fragment');

export type Problem = { readonly problem: string };

/** Reads a document of JSON that has this member. */
export type Fetch = (url: string, member: string) => string | Problem;

export function fetcher(contents: ContentReader, intervalMs: number): Fetch {
  return (url, member) => {
    const how = { intervalMs, timeoutMs: 5000, maxSize: 256 * 1024, critical: false, member };
    // The fragment keeps the request apart from that of a template, which would fail for its other options.
    const text = contents.read(`${new URL(url).href}#${member}`, how);
    const problem = `${shown(url)} is not fetched yet; its host must be in allowHosts of the plugin http-store`;
    return text ?? { problem };
  };
}

export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The URL of an issuer's document by OpenID Connect Discovery. */
export const discoveryUrl = (issuer: string): string =>
  `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;

/** The URL that a member of an issuer's document names. */
export function endpointOf(issuer: string, text: string, member: string): string | Problem {
  const document = Object(jsonOf(text)) as Record<string, unknown>;
  const where = discoveryUrl(issuer);
  if (document['issuer'] !== issuer) {
    const named = JSON.stringify(z.string().catch('').parse(document['issuer']).slice(0, 200));
    return { problem: `${where} is the document of the issuer ${named}` };
  }
  const url = fetchedUrl.safeParse(document[member]).data;
  if (url !== undefined && (url.startsWith('https:') || !issuer.startsWith('https:'))) return url;
  return { problem: `${where} has no valid ${member}` };
}
