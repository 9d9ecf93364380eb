import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  isJsonObject,
  mergeJson,
  VALIDATOR_BINARY,
  type Contents,
  type JsonObject,
  type KubeObject,
  type StandIn,
} from '@haptic/core/contract';
import { haproxyBuild } from '@haptic/presets/haproxy-build';
import { DIALECTS } from '@haptic/presets/shipped-libraries';
import { startNameServer } from '../../cases/name-server.ts';
import { configOf, controllerOf, type SiteOptions } from '../../cases/site.ts';
import { inputOf } from '../../rehearse.ts';
import { BACKEND_HEADER, type Ports } from './exchange.ts';
import { countryDatabase } from './sources.ts';

export type ServeOptions = Pick<SiteOptions, 'haproxy' | 'log' | 'signal'>;

/** The settings that name addresses or Secrets. The comparison has its own. */
const LOCAL = [
  'listeners',
  'readiness',
  'metrics',
  'proxyProtocol',
  'clientAddressHeader',
  'gateway',
  'ingress',
  'ssl.listeners',
  'ssl.http3',
  'ssl.sharedSecret',
  'ssl.defaultCertificate',
  'annotations.tcpPorts',
];

function without(settings: JsonObject, prefix = ''): JsonObject {
  const kept = Object.entries(settings).filter(([name]) => !LOCAL.includes(prefix + name));
  return Object.fromEntries(
    kept.map(([name, value]) => [name, !prefix && isJsonObject(value) ? without(value, `${name}.`) : value]),
  );
}

interface Served {
  /** Whose ports `use` gets. A Gateway's are 80 and 443. */
  readonly api: 'ingress' | 'gateway';
  readonly objects: readonly KubeObject[];
  readonly settings: JsonObject;
  readonly pod: StandIn;
  readonly contents: Contents;
}

/**
 * Runs a HAProxy with the shipped libraries on these objects while `use` works. All its servers, names and calls lead to `pod`.
 * @throws Refused if the objects do not render or HAProxy does not start
 */
export async function whileServing<T>(
  { api, objects, settings, pod, contents }: Served,
  options: ServeOptions,
  use: (ports: Ports) => Promise<T>,
): Promise<T> {
  const { signal } = options;
  await using stack = new AsyncDisposableStack();
  const names = stack.use(await startNameServer(() => '127.0.0.1'));
  const { host } = stack.use(await controllerOf(options, {}));
  const haproxy = stack.use(await host.use(VALIDATOR_BINARY).probe!.open(4, signal));
  const [plain = '', secure = '', ...spare] = haproxy.binds;
  const [ofIngresses, ofIngressesTls] = api === 'ingress' ? [plain, secure] : spare;
  const podAddress = `${pod.address}:${pod.port}`;
  const folder = stack.use(await mkdtempDisposable(join(tmpdir(), 'haptic-proof-')));
  const countries = join(folder.path, 'countries.mmdb');
  await writeFile(countries, countryDatabase());
  const { features } = settings;
  const hasFirewall = isJsonObject(features) && isJsonObject(features['waf']) && features['waf']['agent'];
  const own = {
    listeners: { i80: { bind: ofIngresses! } },
    ssl: { listeners: { 'i80-tls': { bind: ofIngressesTls! } }, ocsp: 'none' },
    trustedProxies: ['127.0.0.1'],
    gateway: { addresses: ['127.0.0.1'], lowPortOffset: 0 },
    movedBinds: { '127.0.0.1:80': plain, '127.0.0.1:443': secure },
    features: { countryDatabase: countries, ...(hasFirewall ? { waf: { agent: podAddress } } : {}) },
  };
  const config = configOf(mergeJson(without(settings), own), names.address().port, {
    'features-external-address': { template: podAddress },
    'profile-sample': { template: `    http-request set-header ${BACKEND_HEADER} %[be_name]\n` },
  });
  await writeFile(join(folder.path, 'config.yaml'), JSON.stringify(config));
  const { pipeline } = stack.use(
    await controllerOf(options, { config: folder.path, resources: [folder.path], annotations: DIALECTS }),
  );
  const context = { signal, caller: 'validate' } as const;
  const fleet = {
    haproxyVersion: (await haproxyBuild(options.haproxy ?? 'haproxy'))!.version,
    paths: { base: '.', workerSocket: haproxy.workerSocket },
  };
  const input = inputOf(pipeline, pipeline.merge(await pipeline.load(context)), objects.map(withOwnAddress));
  await haproxy.start(await pipeline.render({ ...input, fleet, contents, standIn: pod }, context), signal);
  const portOf = (bind: string): number => Number(bind.split(':')[1]);
  return await use({ http: portOf(plain), https: portOf(secure) });
}

/** Without an address, a Gateway would share its port 80 with the Ingresses, which it does not in a cluster. */
function withOwnAddress(object: KubeObject): KubeObject {
  if (object.kind !== 'Gateway') return object;
  return {
    ...object,
    spec: { ...(object['spec'] as object), gatewayClassName: 'haptic', addresses: [{ value: '127.0.0.1' }] },
  };
}
