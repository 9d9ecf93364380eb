import type { Server } from '@haptic/core/contract';
import { isIp } from '../templates/names/ip.ts';
import { bare, refusal } from '../templates/runtime/escape.ts';
import { sameItems } from './same-declaration.ts';
import { whyNotAddable } from './server-keywords.ts';

/** Valid names of backends, servers and profiles. */
const NAME = /^[A-Za-z0-9_.:-]+$/;

export function isProxyName(name: string): boolean {
  return NAME.test(name);
}

interface Keywords {
  readonly words: readonly string[];
  readonly text: string;
  readonly refused: string | undefined;
  /** Why a server with these keywords cannot be added at run time. */
  readonly reason: string | undefined;
}

function keywordFault(word: string): string | undefined {
  return word === '' ? 'is empty' : refusal(word);
}

/** A small cache of checked and formatted `server` keyword lists. Most servers share one of a few lists. */
let recent: readonly Keywords[] = [];
const MOST_RECENT = 8;

export function keywordsOf({ keywords }: Server): Keywords {
  for (const known of recent) if (sameItems(known.words, keywords, Object.is)) return known;
  const refused = keywords.find((word) => keywordFault(word) !== undefined);
  const text = keywords.map(bare).join(' ');
  const result = { words: [...keywords], text, refused, reason: whyNotAddable(keywords) };
  recent = [result, ...recent].slice(0, MOST_RECENT);
  return result;
}

/** The first problem of a declared server; undefined if it is valid. */
export function serverFault(server: Server): string | undefined {
  if (!isProxyName(server.name)) return `the name of server "${server.name}" must match ${NAME.source}`;
  if (!isIp(server.address)) {
    return `the address of server "${server.name}" must be a literal IP address, not "${server.address}"`;
  }
  if (!Number.isInteger(server.port) || server.port < 1 || server.port > 65_535) {
    return `the port of server "${server.name}" must be from 1 to 65535, not ${server.port}`;
  }
  const { weight } = server;
  if (weight !== undefined && (!Number.isInteger(weight) || weight < 0 || weight > 256)) {
    return `the weight of server "${server.name}" must be from 0 to 256, not ${weight}`;
  }
  if (server.guid !== '' && !isProxyName(server.guid)) {
    return `the guid of server "${server.name}" must match ${NAME.source}`;
  }
  const { refused } = keywordsOf(server);
  if (refused === undefined) return undefined;
  return `keyword ${JSON.stringify(refused)} of server "${server.name}" ${keywordFault(refused)}`;
}

/** The `server` line keywords for a server's state and weight: `disabled` for maintenance, `weight 0` for draining. */
function stateWords({ state, weight }: Server): readonly string[] {
  if (state === 'drain') return ['weight 0'];
  const weighted = weight === undefined ? [] : [`weight ${weight}`];
  return state === 'maint' ? [...weighted, 'disabled'] : weighted;
}

/** Writes the `server` line. Expects a valid server. */
export function serverLine(server: Server): string {
  const address = server.address.includes(':') ? `[${server.address}]` : server.address;
  const words = [...stateWords(server), keywordsOf(server).text, `guid ${server.guid}`].filter(
    (word) => word !== '',
  );
  return `    server ${server.name} ${address}:${server.port} ${words.join(' ')}\n`;
}
