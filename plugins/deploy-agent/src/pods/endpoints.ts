import { isIPv6 } from 'node:net';
import type { FoundPod, PluginContext } from '@haptic/core/contract';
import { FollowedCredentials } from '@haptic/tls';
import type { AgentEndpoint } from '../client/agent-client.ts';
import type { AgentTls } from '../client/agent-connections.ts';
import { isSecure, type DiscoverOptions, type StaticOptions, type TlsOptions } from '../options.ts';

/** A pod and the address of its agent. */
export interface PodEndpoint extends AgentEndpoint {
  /** The pod's uid and URL, since a later pod may reuse its name. For a statically configured pod, its name. */
  readonly id: string;
  /** Uid of the Pod object, in a cluster. */
  readonly uid?: string;
  /** The pod is terminating. */
  readonly stops?: boolean;
}

/** The statically configured agents. All https:// connections use the same client certificate. */
export function staticEndpoints(options: StaticOptions, context: PluginContext): PodEndpoint[] {
  const tls = options.tls && agentTls(options.tls, context);
  return options.pods.map((pod) => ({ ...pod, id: pod.name, ...(isSecure(pod) && { tls }) }));
}

/** Returns a function that finds the agents of discovered pods. */
export function endpointsOfPods(
  { tls, tokenFile }: Pick<DiscoverOptions, 'tls' | 'tokenFile'>,
  context: PluginContext,
): (pods: readonly FoundPod[], port: number) => PodEndpoint[] {
  const shared = agentTls(tls, context);
  return (pods, port) =>
    pods.map(({ uid, name, address, stops }) => {
      const url = `https://${isIPv6(address) ? `[${address}]` : address}:${port}`;
      // A pod at a new address is treated as a new pod.
      return { id: `${uid} ${url}`, uid, name, url, stops, tls: shared, tokenFile };
    });
}

/** @throws Refused when the files cannot be used. */
function agentTls(
  { agentName, ...files }: TlsOptions,
  { log, clock, meter, onDispose }: PluginContext,
): AgentTls {
  const credentials = new FollowedCredentials({
    files,
    peerName: agentName,
    log,
    clock,
    refused: () => meter.count(TLS_RELOAD_FAILURES),
  });
  onDispose(() => credentials[Symbol.dispose]());
  return { credentials, agentName };
}

const TLS_RELOAD_FAILURES = {
  name: 'haptic_deploy_tls_reload_failures_total',
  help: 'Changed certificate files that could not be used; the former certificate stays in use.',
};
