import { isNetwork } from '@haptic/routing';
import { nested } from '../../fields.ts';
import { became, chartValue, combined, differs, setting, unsupported, weakened } from '../carried.ts';
import { commas, table, type Translator } from '../old-settings.ts';
import { either, matching, SAME, under } from './forms.ts';

/** The networks that may name the client, by the PROXY protocol or by a header. */
const clientAddress: Translator = (_, old) => {
  const networks = commas(old.text('proxy-real-ip-cidr', '0.0.0.0/0'));
  if (!networks.every(isNetwork))
    return weakened('proxy-real-ip-cidr is no list of networks, so checks see the address of the proxy');
  const [forwards, sendsProxy] = [old.isOn('use-forwarded-headers'), old.isOn('use-proxy-protocol')];
  const byHeader = forwards || !sendsProxy;
  const doubt = networks.includes('0.0.0.0/0')
    ? 'as today, every client can name any address; narrow proxy-real-ip-cidr to your proxies'
    : forwards
      ? 'X-Forwarded-Proto and -Host count only from these networks'
      : undefined;
  const parts = [
    ...(sendsProxy ? [chartValue('service.proxyProtocol', networks)] : []),
    ...(byHeader ? [setting('trustedProxies', networks)] : []),
  ];
  return {
    ...became(
      [sendsProxy && 'service.proxyProtocol', byHeader && 'settings.trustedProxies']
        .filter(Boolean)
        .join(' and '),
      doubt,
    ),
    values: combined(parts.map(({ values }) => values)),
    settings: combined([
      ...parts.map(({ settings }) => settings),
      byHeader && !forwards ? nested('features.forwardedHost', false) : {},
    ]),
  };
};

export const ADDRESS_KEYS = table({
  'use-forwarded-headers enable-real-ip use-proxy-protocol': either(clientAddress),
  'proxy-real-ip-cidr': under('use-forwarded-headers enable-real-ip use-proxy-protocol', clientAddress),
  'forwarded-for-header': under(
    'use-forwarded-headers enable-real-ip',
    matching(/^[\w-]+$/, 'the name of a header', (value) =>
      /^(?:x-forwarded-for|proxy_protocol)$/i.test(value) ? SAME : setting('clientAddressHeader', value),
    ),
  ),
  'compute-full-forwarded-for': under(
    'use-forwarded-headers',
    either(
      differs('pods get the client in X-Forwarded-For, and the whole list in X-Original-Forwarded-For'),
      SAME,
    ),
  ),
  'forwarded-host-header': (value) =>
    /^x-forwarded-host$/i.test(value) ? SAME : unsupported('HAPTIC reads X-Forwarded-Host'),
});
