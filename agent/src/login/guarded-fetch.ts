import { once } from 'node:events';
import { request as plainRequest, type IncomingMessage } from 'node:http';
import { request as secureRequest } from 'node:https';
import { isIP } from 'node:net';
import { AddressRules, guardedLookup, HostRules } from '@haptic/tls';
import type { CustomFetch } from 'openid-client';
import type { Login } from './question.ts';

const LARGEST_ANSWER = 256 * 1024;

/** Sends requests only to hosts and addresses that the operator allows, and follows no redirect. Not by `fetch`, which takes no `lookup`. */
export function guardedFetch({ allowHosts, allowAddresses }: Login): CustomFetch {
  return async (address, { method, headers, body, signal }) => {
    const [url, addresses] = [new URL(address), new AddressRules(allowAddresses)];
    const literal = url.hostname.replace(/^\[|\]$/g, '');
    if (!new HostRules(allowHosts).allows(url.hostname))
      throw new Error(`the host ${url.hostname} is not in \`allowHosts\` of the plugin http-store`);
    // Node.js looks up no address.
    if (isIP(literal) !== 0 && !addresses.allows(literal))
      throw new Error(`the address ${literal} is not in \`allowAddresses\``);
    const lookup = guardedLookup(addresses, (message) => new Error(message));
    const send = url.protocol === 'https:' ? secureRequest : plainRequest;
    // A new connection each time, so that the address is checked each time.
    const request = send(url, { method, headers, lookup, agent: false, signal });
    // The stream of the answer reports later errors.
    request.on('error', () => {}).end(body instanceof URLSearchParams ? body.toString() : undefined);
    // After the status 101, a request ends with neither an answer nor an error.
    const [answer] = (await once(request, 'response', { signal })) as [IncomingMessage];
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of answer as AsyncIterable<Buffer>) {
      if ((size += chunk.length) > LARGEST_ANSWER)
        throw new Error(`expected at most ${LARGEST_ANSWER} bytes`);
      chunks.push(chunk);
    }
    const init = {
      status: answer.statusCode!,
      headers: { 'content-type': answer.headers['content-type'] ?? '' },
    };
    return new Response(size === 0 ? null : Buffer.concat(chunks), init);
  };
}
