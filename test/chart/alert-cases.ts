/** Series that make an alert fire, and others that do not. Values are those of promtool: `0`, or `1+5` for a growing one. */
export interface AlertCase {
  readonly alert: string;
  readonly fault: Readonly<Record<string, string>>;
  readonly healthy: Readonly<Record<string, string>>;
  /** Labels of the alert beside those of its rule. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Values of `{{ $name }}` in its annotations. */
  readonly words?: Readonly<Record<string, string>>;
}

const of = (name: string, instance: string, more = ''): string =>
  `${name}{job="ingress/haptic-controller",instance="${instance}"${more}}`;

const DAY = 86_400;
const expiry = 'haptic_agent_tls_certificate_expiry_timestamp_seconds{job="ingress/haptic-haproxy"}';
const own = of('haptic_certificates_expiry_timestamp_seconds', 'a');
const accepted = (instance: string): string =>
  of('haptic_config_validated', instance, ',reason="ValidationSucceeded"');

const route = (series: string, name: string, more = ''): string =>
  `haptic_route_${series}{job="ingress/haptic-haproxy",namespace="shop",kind="Ingress",name="${name}"${more}}`;
const answers = (name: string, status: string): string =>
  route('requests_total', name, `,status="${status}"`);
/** Requests a minute that take up to a second, and up to five. */
const durations = (name: string, fast: number, slow: number) => ({
  [route('request_duration_seconds_bucket', name, ',le="1"')]: `0+${fast}`,
  [route('request_duration_seconds_bucket', name, ',le="5"')]: `0+${fast + slow}`,
  [route('request_duration_seconds_bucket', name, ',le="+Inf"')]: `0+${fast + slow}`,
  [route('request_duration_seconds_count', name)]: `0+${fast + slow}`,
});
const cart = { namespace: 'shop', kind: 'Ingress', name: 'cart' };
const site = of('haptic_site_certificate_expiry_timestamp_seconds', 'a', ',namespace="shop",secret="tls"');

export const cases: readonly AlertCase[] = [
  {
    alert: 'HapticNoLeader',
    fault: {
      [of('haptic_leader_is_leader', 'a')]: '0',
      // The leader of another installation does not count.
      'haptic_leader_is_leader{job="other/haptic-controller"}': '1',
    },
    healthy: { [of('haptic_leader_is_leader', 'a')]: '0', [of('haptic_leader_is_leader', 'b')]: '1' },
  },
  {
    alert: 'HapticNoPods',
    fault: { [of('haptic_fleet_size', 'a')]: '0' },
    healthy: { [of('haptic_fleet_size', 'a')]: '2' },
  },
  {
    alert: 'HapticPodsBehind',
    fault: { [of('haptic_fleet_converged', 'a')]: '0' },
    healthy: { [of('haptic_fleet_converged', 'a')]: '1' },
  },
  {
    alert: 'HapticChangesBlocked',
    fault: { [of('haptic_gate_latched', 'a')]: '1', [of('haptic_leader_is_leader', 'a')]: '1' },
    // A controller that does not lead deploys nothing, so its gate stays latched.
    healthy: {
      [of('haptic_gate_latched', 'a')]: '0',
      [of('haptic_leader_is_leader', 'a')]: '1',
      [of('haptic_gate_latched', 'b')]: '1',
      [of('haptic_leader_is_leader', 'b')]: '0',
    },
    labels: { job: 'ingress/haptic-controller', instance: 'a' },
  },
  {
    alert: 'HapticConfigurationRefused',
    fault: { [accepted('a')]: '0', [accepted('b')]: '1' },
    healthy: { [accepted('a')]: '1', [accepted('b')]: '1' },
  },
  {
    alert: 'HapticObjectsQuarantined',
    fault: { [of('haptic_quarantined_objects', 'a', ',watch="ingresses"')]: '3' },
    healthy: { [of('haptic_quarantined_objects', 'a', ',watch="ingresses"')]: '0' },
    labels: { watch: 'ingresses' },
    words: { value: '3', watch: 'ingresses' },
  },
  {
    alert: 'HapticPromiseBroken',
    fault: { [of('haptic_promise_lost_requests', 'a', ',namespace="shop",name="cart"')]: '1' },
    healthy: { [of('haptic_promise_lost_requests', 'a', ',namespace="shop",name="cart"')]: '0' },
    labels: { namespace: 'shop', name: 'cart' },
    words: { namespace: 'shop', name: 'cart' },
  },
  {
    alert: 'HapticCertificateExpires',
    fault: { [expiry]: String(40 * DAY), [own]: String(6 * DAY) },
    healthy: { [expiry]: String(40 * DAY), [own]: String(31 * DAY) },
  },
  {
    alert: 'HapticLimitStoreAway',
    fault: { 'haptic_limit_store_up{job="ingress/haptic-haproxy"}': '0' },
    healthy: { 'haptic_limit_store_up{job="ingress/haptic-haproxy"}': '1' },
  },
  {
    alert: 'HapticErrors',
    fault: { [answers('cart', '5xx')]: '0+60', [answers('web', '2xx')]: '0+180' },
    // Every request fails, but there are few.
    healthy: { [answers('cart', '5xx')]: '0+6' },
    words: { value: '25.0' },
  },
  {
    alert: 'HapticRouteErrors',
    fault: { [answers('cart', '5xx')]: '0+6', [answers('web', '2xx')]: '0+6000' },
    healthy: {
      [answers('cart', '5xx')]: '0+6',
      [answers('cart', '4xx')]: '0+600',
      [answers('rare', '5xx')]: '0+0.2',
    },
    labels: cart,
    words: { ...cart, value: '100.0' },
  },
  {
    alert: 'HapticRouteSlow',
    fault: { ...durations('cart', 0, 60), ...durations('web', 6000, 0) },
    healthy: { ...durations('cart', 600, 6), ...durations('rare', 0, 1) },
    labels: cart,
    words: { ...cart, value: '4.8' },
  },
  {
    alert: 'HapticSiteCertificateExpires',
    fault: { [site]: String(13 * DAY) },
    healthy: { [site]: String(15 * DAY) },
    labels: { namespace: 'shop', secret: 'tls' },
    words: { namespace: 'shop', secret: 'tls' },
  },
];
