import { dashboardJson, variable, type Dashboard, type Panel } from './panels.ts';

const JOB = 'job="$installation-haproxy"';
const ROUTE = 'namespace, kind, name';
const REQUESTS = 'haptic_route_requests_total';
const DURATION = 'haptic_route_request_duration_seconds';

/** Expressions over the series with these labels. */
function over(labels: string) {
  const sum = (by: string): string => (by === '' ? 'sum' : `sum by (${by}) `);
  const rate = (metric: string, by = '', more = ''): string =>
    `${sum(by)}(rate(${metric}{${labels}${more && `, ${more}`}}[$__rate_interval]))`;
  return {
    rate,
    /** A class of statuses has no series before its first answer, so 0 stands in for it. */
    share: (status: string, by = ''): string =>
      `(${rate(REQUESTS, by, `status="${status}"`)} or 0 * ${rate(REQUESTS, by)}) / (${rate(REQUESTS, by)} > 0)`,
    percentile: (share: number, by = '', metric = DURATION): string =>
      `histogram_quantile(${share}, ${rate(`${metric}_bucket`, by === '' ? 'le' : `le, ${by}`)}) >= 0`,
  };
}
type Expressions = ReturnType<typeof over>;

const panel =
  (type: Panel['type']) =>
  (
    title: string,
    description: string,
    unit: Panel['unit'],
    queries: Panel['queries'],
    more: Partial<Panel> = {},
  ): Panel => ({
    type,
    title,
    description,
    unit,
    queries,
    ...more,
  });
const [stat, graph, table, heatmap] = [panel('stat'), panel('timeseries'), panel('table'), panel('heatmap')];
const STACKED = { isStacked: true };

/** The panels that all traffic and one route have alike. */
function common({ rate, share, percentile }: Expressions) {
  return {
    figures: [
      stat('Requests', 'Summed over all HAProxy pods.', 'reqps', { requests: rate(REQUESTS) }),
      stat(
        'Errors',
        'Answers with a status from 500, of pods and of HAProxy.',
        'percentunit',
        { errors: share('5xx') },
        { redFrom: 0.05 },
      ),
      stat('Client errors', 'Answers with a status from 400 to 499.', 'percentunit', { '4xx': share('4xx') }),
      stat('Latency, p95', 'From the request to the last byte of the answer.', 's', {
        p95: percentile(0.95),
      }),
    ],
    statuses: graph(
      'Requests by status',
      'By the class of the status.',
      'reqps',
      { '{{status}}': rate(REQUESTS, 'status') },
      STACKED,
    ),
    latency: graph('Latency', 'From the request to the last byte of the answer, without WebSockets.', 's', {
      p50: percentile(0.5),
      p95: percentile(0.95),
      p99: percentile(0.99),
    }),
    ownAnswers: graph(
      'Answers of HAProxy',
      'Requests that no pod answered, by reason or feature.',
      'reqps',
      {
        '{{reason}}': rate('haptic_route_own_answers_total', 'reason'),
      },
      STACKED,
    ),
    bytes: graph('Bytes', 'From and to clients, counted when a request or connection ends.', 'Bps', {
      received: rate('haptic_route_received_bytes_total'),
      sent: rate('haptic_route_sent_bytes_total'),
    }),
    others: [
      graph(
        'gRPC statuses',
        'Only calls that have their status in the headers, which are mostly failed ones.',
        'reqps',
        {
          '{{grpc_status}}': rate('haptic_route_grpc_responses_total', 'grpc_status'),
        },
        STACKED,
      ),
      graph(
        'TCP and TLS connections',
        'Ended connections, by result.',
        'cps',
        {
          '{{result}}': rate('haptic_route_connections_total', 'result'),
        },
        STACKED,
      ),
    ],
  };
}

function traffic(): Dashboard {
  const all = over(`${JOB}, namespace=~"$namespace"`);
  const routed = over(`${JOB}, namespace=~"$namespace", name!=""`);
  const { figures, statuses, latency, ownAnswers, bytes, others } = common(all);
  const expiry =
    'haptic_site_certificate_expiry_timestamp_seconds{job="$installation-controller", namespace=~"$namespace"}';
  const name = '{{namespace}}/{{name}}';
  return {
    uid: 'haptic-traffic',
    title: 'HAPTIC / Traffic',
    variables: [variable('namespace', `${REQUESTS}{${JOB}}`)],
    rows: [
      figures,
      [statuses, latency],
      [
        table(
          'Routes',
          'Each Ingress and route object with requests. A name opens its dashboard.',
          ['reqps', 'percentunit', 'percentunit', 's'],
          {
            Requests: `${routed.rate(REQUESTS, ROUTE)} > 0`,
            Errors: routed.share('5xx', ROUTE),
            '4xx': routed.share('4xx', ROUTE),
            p95: routed.percentile(0.95, ROUTE),
          },
          { opens: 'haptic-route' },
        ),
      ],
      [
        graph('Most errors', 'The ten objects with the most answers from 500.', 'reqps', {
          [name]: `topk(10, ${routed.rate(REQUESTS, ROUTE, 'status="5xx"')} > 0)`,
        }),
        graph('Slowest', 'The ten objects with the highest p95.', 's', {
          [name]: `topk(10, ${routed.percentile(0.95, ROUTE)})`,
        }),
      ],
      [ownAnswers, bytes],
      [
        ...others,
        table('Certificates', 'The twenty that expire first.', 's', {
          'Time left': `bottomk(20, min by (namespace, secret) (${expiry}) - time())`,
        }),
      ],
    ],
  };
}

function route(): Dashboard {
  const object = `${JOB}, namespace="$namespace", name="$name"`;
  const expressions = over(`${object}, host=~"$host", path=~"$path"`);
  const { rate, share, percentile } = expressions;
  const { figures, statuses, latency, ownAnswers, bytes, others } = common(expressions);
  // Every route with traffic has this series, also one for TCP.
  const known = (labels: string): string => `haptic_route_sent_bytes_total{${labels}}`;
  return {
    uid: 'haptic-route',
    title: 'HAPTIC / Route',
    variables: [
      variable('namespace', known(JOB), { hasAll: false }),
      variable('name', known(`${JOB}, namespace="$namespace"`), { hasAll: false }),
      variable('host', known(object)),
      variable('path', known(object)),
    ],
    rows: [
      figures,
      [statuses, latency],
      [
        graph(
          'Requests by Service',
          'A canary is a Service of its own.',
          'reqps',
          { '{{service}}': rate(REQUESTS, 'service') },
          STACKED,
        ),
        graph('Errors by Service', 'The share of answers from 500.', 'percentunit', {
          '{{service}}': share('5xx', 'service'),
        }),
        graph('Latency by Service', 'The 95th percentile.', 's', {
          '{{service}}': percentile(0.95, 'service'),
        }),
      ],
      [
        table('Paths', 'Each host and path of the rules.', ['reqps', 'percentunit', 's'], {
          Requests: `${rate(REQUESTS, 'host, path')} > 0`,
          Errors: share('5xx', 'host, path'),
          p95: percentile(0.95, 'host, path'),
        }),
        heatmap('Durations', 'Requests in each range of durations.', 's', {
          '{{le}}': rate(`${DURATION}_bucket`, 'le'),
        }),
      ],
      [
        graph(
          'Where the time goes',
          'The 95th percentile until the connection to the pod, its first byte, and the end.',
          's',
          {
            connect: percentile(0.95, '', 'haptic_route_connect_duration_seconds'),
            'first byte': percentile(0.95, '', 'haptic_route_first_byte_duration_seconds'),
            whole: percentile(0.95),
          },
        ),
        graph(
          'Requests by method',
          'Rare methods count as "other".',
          'reqps',
          { '{{method}}': rate(REQUESTS, 'method') },
          STACKED,
        ),
        ownAnswers,
      ],
      [bytes, ...others],
    ],
  };
}

function pods(): Dashboard {
  const labels = `${JOB}, pod=~"$pod"`;
  const { rate, share, percentile } = over(labels);
  const value = (metric: string): string => `max by (pod) (haproxy_process_${metric}{${labels}})`;
  const byPod = (title: string, description: string, unit: string, expression: string): Panel =>
    graph(title, description, unit, { '{{pod}}': expression });
  return {
    uid: 'haptic-haproxy',
    title: 'HAPTIC / HAProxy pods',
    variables: [variable('pod', `haproxy_process_current_connections{${JOB}}`)],
    rows: [
      [
        byPod(
          'Requests',
          'Uneven lines point at the load balancer, or at few long connections.',
          'reqps',
          rate(REQUESTS, 'pod'),
        ),
        byPod(
          'Errors',
          'Errors of one pod alone point at its node or network.',
          'percentunit',
          share('5xx', 'pod'),
        ),
        byPod(
          'Latency, p95',
          'From the request to the last byte of the answer.',
          's',
          percentile(0.95, 'pod'),
        ),
      ],
      [
        byPod(
          'Busy',
          'The share of time in which HAProxy works. Add pods when it stays above 70 %.',
          'percent',
          `100 - ${value('idle_time_percent')}`,
        ),
        byPod(
          'Open connections',
          'Of the current process; after a reload the old one has more.',
          'short',
          value('current_connections'),
        ),
        byPod(
          'Use of the connection limit',
          'At 100 %, new clients wait.',
          'percentunit',
          `${value('current_connections')} / ${value('max_connections')}`,
        ),
      ],
      [
        byPod(
          'New connections',
          'Accepted connections.',
          'cps',
          rate('haproxy_process_connections_total', 'pod'),
        ),
        byPod(
          'New TLS connections',
          'Handshakes take most of the processor time.',
          'cps',
          rate('haproxy_process_ssl_connections_total', 'pod'),
        ),
        byPod(
          'Memory of buffers',
          "HAProxy's pools, without maps, certificates and Lua.",
          'bytes',
          value('pool_used_bytes'),
        ),
      ],
      [
        byPod(
          'Time since the last reload',
          'A reload starts a new process.',
          's',
          `time() - ${value('start_time_seconds')}`,
        ),
        byPod('Applied changes', 'Most need no reload.', 'ops', rate('haptic_agent_applies_total', 'pod')),
        byPod(
          'Uncounted requests',
          'Requests that all traffic metrics lack, because the agent was away or too slow.',
          'reqps',
          rate('haptic_route_records_lost_total', 'pod'),
        ),
      ],
    ],
  };
}

/** The dashboards of traffic, by their path in the chart. */
export function dashboardFiles(): ReadonlyMap<string, object> {
  return new Map(
    [traffic(), route(), pods()].map((one) => [`files/dashboards/${one.uid}.json`, dashboardJson(one)]),
  );
}
