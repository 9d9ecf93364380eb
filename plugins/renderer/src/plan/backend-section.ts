import type { Backend, Section, Server } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import type { BackendPiece } from '../templates/output.ts';
import { readBody, type Body } from './backend-body.ts';
import { factsOf, type TextFacts } from './text-facts.ts';
import type { Problems } from './problems.ts';
import type { BaseHarm } from './proxy-lines.ts';
import type { Recent } from './recent.ts';
import { isProxyName, keywordsOf, serverFault, serverLine } from './server-line.ts';

export interface BuiltSection {
  readonly section: Section;
  readonly text: string;
}

export interface BuiltProfile extends BuiltSection {
  readonly base: string;
}

/** A profile: a `defaults` section shared by backends. Its template location is not stored here, but taken from its first backend. */
export interface SharedProfile extends TextFacts {
  readonly name: string;
  readonly text: string;
}

export interface BuiltBackend extends BuiltSection {
  readonly piece: BackendPiece;
  readonly record: Backend;
  /** The shared `defaults` section. Undefined for a backend that keeps its directives in its own section. */
  readonly profile: SharedProfile | undefined;
  /** Restrictions on runtime changes that the backend inherits from its `defaults` section. */
  readonly base: BaseHarm;
}

export function isBackend(built: BuiltSection | undefined): built is BuiltBackend {
  return built !== undefined && 'piece' in built;
}

/** HAProxy's limit for the length of a guid. */
const LONGEST_GUID = 127;

/** Caches that all backends share, so that an equal list of directives is analysed only once. */
export interface BackendMemo {
  readonly bodies: Recent<Body>;
  readonly profiles: Recent<SharedProfile>;
}

function guidOf(kind: 'be' | 'srv', name: string): string {
  const guid = `${kind}:${name}`;
  return guid.length <= LONGEST_GUID ? guid : `${kind}:${sha256(name)}`;
}

/** The servers sorted by name, each with a guid. */
function serversOf({ name, servers }: BackendPiece): readonly Server[] {
  const identified = servers.map((server) =>
    server.guid === '' ? Object.freeze({ ...server, guid: guidOf('srv', `${name}:${server.name}`) }) : server,
  );
  return Object.freeze(identified.sort((a, b) => (a.name < b.name ? -1 : 1)));
}

/** Why one of the servers cannot be added at run time; undefined if all can. */
function serverReason(servers: readonly Server[]): string | undefined {
  for (const server of servers) {
    const { reason } = keywordsOf(server);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

function check(piece: BackendPiece, { refusals }: Body, problems: Problems): void {
  const report = (message: string): void =>
    problems.add(piece.provenance, `backend "${piece.name}": ${message}`);
  if (!isProxyName(piece.name)) report('its name must match [A-Za-z0-9_.:-]+');
  if (!isProxyName(piece.from)) report(`"${piece.from}" is no name of a defaults section`);
  refusals.forEach(report);
  const names = new Set<string>();
  for (const server of piece.servers) {
    const fault = serverFault(server);
    if (fault !== undefined) report(fault);
    if (names.has(server.name)) report(`server "${server.name}" is there twice`);
    names.add(server.name);
  }
}

export function sectionOf(
  kind: 'profile' | 'backend',
  name: string,
  { digest, length }: TextFacts,
  { secret, provenance }: BackendPiece,
): Section {
  const section = { kind, name, digest, length, provenance };
  return Object.freeze(secret ? { ...section, secret } : section);
}

/** The `defaults` section that all backends with this base, mode and body share. */
function buildProfile(piece: BackendPiece, body: string, memo: BackendMemo): SharedProfile {
  const { from: base } = piece;
  return memo.profiles.get(`${base}\n${body}`, () => {
    // The name derives from base and body, so equal profiles have equal names in all renders.
    const name = `be-${sha256(`${base}\n${body}`).slice(0, 16)}`;
    const text = `defaults ${name} from ${base}\n${body}`;
    return { name, text, ...factsOf(text) };
  });
}

/**
 * Builds a backend section and its profile, the shared `defaults` section with its directives. A backend that cannot be added at run
 * time keeps all directives in its own section, because moving only some would change the order of its rules.
 *
 * @param base Restrictions on runtime changes that the backend inherits from its `defaults` section.
 */
export function buildBackend(
  piece: BackendPiece,
  base: BaseHarm,
  memo: BackendMemo,
  problems: Problems,
): BuiltBackend {
  const body = memo.bodies.get(piece.body, () => readBody(piece.body));
  check(piece, body, problems);
  const servers = serversOf(piece);
  const shapeReason = body.ownReason ?? serverReason(servers) ?? base.backend;
  const serversReason = body.serversReason ?? base.servers;
  const directives = `    mode ${piece.mode}\n${body.text}`;
  const profile = shapeReason === undefined ? buildProfile(piece, directives, memo) : undefined;
  const from = profile?.name ?? piece.from;
  const guid = guidOf('be', piece.name);
  const head = `backend ${piece.name} from ${from}\n    guid ${guid}\n`;
  const own = head + (profile === undefined ? directives : '');
  const text = own + servers.map(serverLine).join('');
  const section = sectionOf('backend', piece.name, factsOf(text), piece);
  const record: Backend = Object.freeze({
    profile: from,
    mode: piece.mode,
    guid,
    ...(shapeReason === undefined
      ? { shape: 'dynamic' }
      : { shape: 'static', shapeReason, directives: factsOf(own).digest }),
    ...(serversReason !== undefined && { serversReason }),
    servers,
    digest: section.digest,
  });
  return { section, text, record, base, piece, profile };
}
