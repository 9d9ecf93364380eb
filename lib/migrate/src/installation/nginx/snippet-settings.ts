import type { JsonObject } from '@haptic/core/contract';
import { flattened, type Directive } from '@haptic/ingress';
import { isNetwork } from '@haptic/routing';
import { listAt, textAt } from '../../fields.ts';
import { became, setting, unneeded, unsupported, weakened, type Carried } from '../carried.ts';
import { servicesOf } from '../exposure.ts';
import type { OldSettings } from '../old-settings.ts';
import { isTaken } from '../ports.ts';
import { SAME } from './forms.ts';
import { features } from './rules.ts';

/**
 * Translates a directive of a global snippet that is a setting of the whole installation. Undefined for all others.
 * @param all The directives of the three global snippets
 */
export function settingOf(
  directive: Directive,
  all: readonly Directive[],
  old: OldSettings,
): Carried | undefined {
  const { name, args, block, text } = directive;
  const [first = ''] = args;
  if (name === 'server' && block) return ownServer(block, old);
  if (name === 'limit_req' || name === 'limit_conn') return limit(directive, all, old);
  if (/^limit_(?:req|conn)_(?:status|dry_run)$/.test(name)) return unneeded('it is a part of the limits');
  if (name === 'set_real_ip_from')
    return isNetwork(first)
      ? trusting(first, old)
      : weakened(`${text} needs a network in settings.trustedProxies`);
  if (name === 'real_ip_header' && /^(?!proxy_protocol$)[\w-]+$/.test(first))
    return /^x-forwarded-for$/i.test(first) ? SAME : setting('clientAddressHeader', first);
  return undefined;
}

function trusting(network: string, old: OldSettings): Carried {
  const carried = setting('trustedProxies', [network]);
  if (old.isOn('use-forwarded-headers')) return carried;
  return { ...carried, settings: { ...carried.settings, features: { forwardedHost: false } } };
}

const option = ({ args }: Directive, name: string): string =>
  args.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';

function limit(directive: Directive, all: readonly Directive[], old: OldSettings): Carried {
  const { name, args, text } = directive;
  const valueOf = (suffix: string) => all.findLast((one) => one.name === `${name}_${suffix}`)?.args[0];
  if (valueOf('dry_run') === 'on') return unneeded('it refuses nothing');
  const isRate = name === 'limit_req';
  const zoneName = isRate ? option(directive, 'zone') : args[0];
  const zone = all.find(
    (one) => one.name === `${name}_zone` && option(one, 'zone').split(':')[0] === zoneName,
  );
  if (!zone || !/^\$(?:binary_)?remote_addr$/.test(zone.args[0] ?? ''))
    return weakened(`${text} needs a zone by the address of the client`);
  if (all.filter((one) => one.name === name).length > (isRate ? 2 : 1))
    return weakened(`${text} is one of too many limits; choose those for settings.features.enforced.limits`);
  const [, requests, unit] = /^(\d+)r\/([sm])$/.exec(option(zone, 'rate')) ?? [];
  const rate = {
    requests: Number(requests),
    period: unit === 'm' ? 60_000 : 1000,
    burst: Number(option(directive, 'burst')),
  };
  const status = Number(valueOf('status') ?? old.text(`${name.replace('_', '-')}-status-code`, '503'));
  return features(
    'enforced',
    { limits: { ...(isRate ? { rates: [rate] } : { concurrent: Number(args[1]) }), status } },
    `each route counts by itself${isRate && !args.includes('nodelay') ? ', and a burst is not delayed' : ''}`,
  );
}

/** A `server` of the http-snippet has a port or a name of its own, so it guards no other host. */
function ownServer(block: readonly Directive[], old: OldSettings): Carried {
  const lines = block.filter(({ name }) => name !== 'server_name').map(({ text }) => text);
  const [, port = '', proxy, status] =
    /^listen (\d+)( proxy_protocol)?;return (30[1278]) "?https:\/\/\$host\$request_uri"?$/.exec(
      lines.join(';'),
    ) ?? [];
  if (status !== undefined && !isTaken(Number(port)))
    return redirectingPort(Number(port), status, Boolean(proxy), old);
  const protects = flattened(block).some(({ text }) =>
    /^(?:deny|auth_|return 4|return 30\d "?https:)/.test(text),
  );
  return (protects ? weakened : unsupported)(
    'a server of its own is not served; give its names an Ingress, or its port a template snippet',
  );
}

/** Behind a load balancer that ends TLS, the Service leads plain HTTP to a port that only redirects. */
function redirectingPort(port: number, status: string, readsProxy: boolean, old: OldSettings): Carried {
  const template = `{% section "named defaults to-https-${port}" %}
defaults to-https-${port}
    mode http
    timeout client 10s
    timeout http-request 10s
{% endsection %}
{% section "frontend _to-https-${port}" %}
frontend _to-https-${port} from to-https-${port}
    bind :${port}${readsProxy ? ' accept-proxy' : ''}
    http-request redirect location https://%[req.hdr(host),host_only]%[pathq] code ${status}
{% endsection %}
`;
  const values: Record<string, JsonObject> = {
    config: { templateSnippets: { [`section-to-https-${port}`]: { template } } },
  };
  const services = servicesOf(old);
  for (const [position, key] of ['service', 'internalService'].entries()) {
    const http = listAt(services[position], 'spec.ports').find((one) => textAt(one, 'name') === 'http');
    const isLed = http
      ? !/^(?:http|80|)$/.test(textAt(http, 'targetPort'))
      : position === 0 && services.length === 0;
    if (isLed) values[key] = { ports: { http: { targetPort: port } } };
  }
  return { ...became(`a frontend that redirects port ${port}`), values };
}
