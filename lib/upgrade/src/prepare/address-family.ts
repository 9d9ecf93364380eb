import { isIPv6 } from 'node:net';
import { readYaml, Refused, z } from '@haptic/core/contract';
import type { Installation } from '../preflight/installation.ts';

const HostConfig = z.object({
  plugins: z.array(z.object({ use: z.string(), options: z.record(z.string(), z.unknown()).optional() })),
});

/**
 * Probes use the first address family of the cluster, which is that of the API server's Service.
 * @throws Refused if that is IPv6, and the release listens on IPv4 only
 */
export function checkAddressFamily({ host }: Installation, apiAddress = ''): void {
  if (!isIPv6(apiAddress)) return;
  const files = host?.['data'] as Readonly<Record<string, string>>;
  const [document] = readYaml('haptic.config.yaml', files['haptic.config.yaml']!);
  const health = HostConfig.parse(document?.value).plugins.find(({ use }) => use === '@haptic/health');
  if (health?.options?.['host'] === '0.0.0.0')
    throw new Refused(
      'the pods of this cluster are reached by IPv6, but would listen on IPv4: set ipv6=true',
    );
}
