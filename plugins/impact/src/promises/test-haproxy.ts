import {
  isJsonObject,
  mergeJson,
  PREVIEWS,
  Refused,
  VALIDATOR_BINARY,
  type JsonObject,
  type PluginContext,
  type ProbeAnswer,
  type ProbeSite,
  type StandIn,
} from '@haptic/core/contract';
import { TimeLimit, withMovedBinds } from '@haptic/core/tools';
import type { Served } from '@haptic/inspect/why';
import pLimit from 'p-limit';
import type { Answer } from './answers.ts';
import { objectsAbout } from './few-objects.ts';
import type { Promised } from './promised.ts';
import { BACKEND_HEADER, snippetsFor, startStandIn } from './stand-in.ts';
import type { Walked } from './walk.ts';

const NAMESPACES_AT_ONCE = 8;
/** A namespace whose request takes longer gets no further answers, so that it cannot use up the time of the others. */
const ANSWER_MS = 5_000;

type Services = Pick<PluginContext, 'use' | 'tryUse'>;

/**
 * Sends requests to a HAProxy that runs the configuration of `served`, with a stand-in in place of all servers.
 * @param answered Called for each answer, with undefined for one that only a test HAProxy gives.
 * @throws Refused if there is no such HAProxy; Retry; Cancelled
 */
export async function askHaproxy(
  services: Services,
  served: Served,
  requests: ReadonlyMap<Promised, Walked>,
  answered: (promised: Promised, answer: Answer | undefined) => void,
  signal: AbortSignal,
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const site = await start(services, served, new Set(requests.keys().map(({ host }) => host)), stack, signal);
  const askAll = async (own: readonly (readonly [Promised, Walked])[]): Promise<void> => {
    for (const [promised, walked] of own) {
      const bind = bindOf(served, promised, walked);
      if (bind === -1) continue;
      const reply = await send(site, bind, promised, signal);
      if (reply === undefined) return;
      answered(promised, answerOf(reply, walked));
    }
  };
  const slots = pLimit(NAMESPACES_AT_ONCE);
  const byNamespace = [...Map.groupBy(requests, ([{ namespace }]) => namespace).values()];
  const ends = await Promise.allSettled(byNamespace.map((own) => slots(askAll, own)));
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
}

async function start(
  { use, tryUse }: Services,
  served: Served,
  hosts: ReadonlySet<string>,
  stack: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<ProbeSite> {
  const validator = tryUse(VALIDATOR_BINARY);
  if (validator?.probe === undefined) throw new Refused('there is no HAProxy here');
  const { input, plan } = served;
  const standIn = stack.use(await startStandIn());
  const site = stack.use(await validator.probe.open(plan.binds.length, signal));
  const moved = new Map(plan.binds.map(({ address }, index) => [address, site.binds[index]!]));
  const previews = use(PREVIEWS);
  const changes = {
    settings: withMovedBinds(isolated(input.config.settings, standIn), moved),
    templateSnippets: snippetsFor(input.config),
  };
  const fleet = {
    haproxyVersion: await validator.version(),
    paths: { base: '.', workerSocket: site.workerSocket },
  };
  const variant = {
    ...previews.variant!(input, changes, objectsAbout(served, hosts)),
    fleet,
    standIn,
    assignsSpares: false,
  };
  const { rendered } = await previews.render(variant, [], signal);
  const left = rendered.plan.binds.find(({ address }) => !site.binds.includes(address));
  if (left !== undefined)
    throw new Refused(`no setting is "${left.address}", so a test HAProxy cannot listen elsewhere`);
  await site.start(rendered, signal, standIn);
  return site;
}

/** Without a load balancer in front, without calls to OCSP responders, and without the address of the firewall's agent. */
function isolated(settings: JsonObject, { address, port }: StandIn): JsonObject {
  const ssl = isJsonObject(settings['ssl']) && { ssl: { ocsp: 'none', http3: { enabled: false } } };
  const waf = isJsonObject(settings['features']) && settings['features']['waf'];
  const agent = isJsonObject(waf) &&
    Boolean(waf['agent']) && { features: { waf: { agent: `${address}:${port}` } } };
  return mergeJson(settings, { proxyProtocol: [], ...ssl, ...agent });
}

/** The position of the route's listener among the binds of the plan, or -1. */
function bindOf({ plan, ports, input }: Served, { request }: Promised, { route }: Walked): number {
  const { portKey } = route.listener;
  const bound = ports.find((port) => port.portKey === portKey)?.numbers.at(-1);
  if (bound !== undefined) {
    const isAmbiguous = ports.some(
      (port) => port.portKey !== portKey && port.transport !== 'udp' && port.numbers.at(-1) === bound,
    );
    return isAmbiguous ? -1 : plan.binds.findIndex(({ address }) => address.endsWith(`:${bound}`));
  }
  const group = request.scheme === 'https' ? input.config.settings['ssl'] : input.config.settings;
  const listeners = isJsonObject(group) && isJsonObject(group['listeners']) ? group['listeners'] : {};
  const [, listener] = Object.entries(listeners).find(([name]) => name.split('-')[0] === portKey) ?? [];
  return plan.binds.findIndex(({ address }) => isJsonObject(listener) && address === listener['bind']);
}

/** Undefined if the answer takes too long. */
async function send(
  site: ProbeSite,
  bind: number,
  { request }: Promised,
  signal: AbortSignal,
): Promise<ProbeAnswer | undefined> {
  const { scheme, host, method, target: path, headers } = request;
  const asked = {
    host,
    method,
    path,
    headers: Object.fromEntries(headers),
    ...(scheme === 'https' && { tls: true as const }),
  };
  using limit = new TimeLimit(ANSWER_MS, signal);
  try {
    return await site.ask(bind, asked, limit.signal, { skipsBackends: true });
  } catch (error) {
    if (limit.expired) return undefined;
    throw error;
  }
}

/** Undefined for an answer that only a test HAProxy gives. */
function answerOf({ status, location, headers = {} }: ProbeAnswer, walked: Walked): Answer | undefined {
  const backend = headers[BACKEND_HEADER];
  if (backend !== undefined) {
    const [namespace, name] = backend.split('_');
    // A backend of the operator's own is no Service.
    return { service: name ? `${namespace}/${name}` : '-', isRefusal: false };
  }
  if (headers['haptic-reason'] === 'closed') return { status, isRefusal: true };
  const has = (wanted: string): boolean => walked.guards.some(({ kind }) => kind === wanted);
  const hasFailed = status === undefined || status >= 500;
  // All requests come from one address.
  if (has('rate') && (status === 429 || status === 503)) return undefined;
  const isSignIn = location !== undefined && !walked.answers.some((answer) => answer.location === location);
  // Login services outside the cluster do not run here either, and a request without a login fails without them.
  const isRefusal = (!hasFailed && status >= 400) || (has('identity') && (hasFailed || isSignIn));
  return { status, location, isRefusal };
}
