import { splices } from '@haptic/collections';
import {
  rowsOf,
  type Labels,
  type Meter,
  type MetricDefinition,
  type RenderPlan,
} from '@haptic/core/contract';
import { certificateRows } from './certs.ts';
import type { Served } from './served.ts';
import { settingsAt } from './why/listener.ts';

const EXPIRY: MetricDefinition = {
  name: 'haptic_site_certificate_expiry_timestamp_seconds',
  help: 'Expiry of each certificate that clients get. Only the leader has it.',
  labels: ['namespace', 'secret'],
};

const EXPIRY_OF_NGINX: MetricDefinition = {
  name: 'nginx_ingress_controller_ssl_expire_time_seconds',
  help: 'Expiry of the certificate of each host, under the name that ingress-nginx uses.',
  labels: ['host', 'namespace', 'secret_name'],
};

type Sample = readonly [metric: MetricDefinition, labels: Labels, seconds: number];

/** Keeps the gauges equal to the served certificates. */
export class ExpiryMetrics {
  readonly #meter: Meter;
  #samples = new Map<string, Sample>();
  #last: { readonly files: ReturnType<typeof certificatesOf>; readonly lists: string } | undefined;

  constructor(meter: Meter) {
    this.#meter = meter;
  }

  /** `undefined` removes all series. */
  set(served: Served | undefined): void {
    const asNginx = served !== undefined && settingsAt(served, 'traffic')['nginxMetrics'] === true;
    const last = this.#last;
    this.#last = served && {
      files: certificatesOf(served.plan),
      lists: [asNginx, ...Object.values(served.plan.crtLists).map(({ digest }) => digest)].join(),
    };
    if (last && last.lists === this.#last?.lists && splices(last.files, this.#last.files).length === 0)
      return;
    const next = new Map(samplesOf(served, asNginx).map((one) => [JSON.stringify(one[1]), one]));
    for (const [key, [metric, labels]] of this.#samples)
      if (!next.has(key)) this.#meter.remove(metric, labels);
    for (const [key, [metric, labels, seconds]] of next)
      if (this.#samples.get(key)?.[2] !== seconds) this.#meter.gauge(metric, seconds, labels);
    this.#samples = next;
  }
}

const certificatesOf = (plan: RenderPlan) => rowsOf(plan, 'certificates');

function samplesOf(served: Served | undefined, asNginx: boolean): readonly Sample[] {
  return (served ? certificateRows(served, 0) : []).flatMap(({ secret, sni, expires }): Sample[] => {
    if (secret === undefined) return [];
    const { namespace, name } = secret;
    const seconds = Date.parse(expires) / 1000;
    const own: Sample = [EXPIRY, { namespace, secret: name }, seconds];
    return asNginx ? [own, [EXPIRY_OF_NGINX, { host: sni, namespace, secret_name: name }, seconds]] : [own];
  });
}
