import { nested } from '../../fields.ts';
import { became, chartValue, differs, invalid, setting, unsupported, type Carried } from '../carried.ts';
import { isTrue, type OldSettings, type Translator } from '../old-settings.ts';

const variables = (values: Readonly<Record<string, string>>): Carried =>
  chartValue(
    'haproxy.agent.env',
    Object.entries(values).map(([name, value]) => ({ name, value })),
  );

const number =
  (name: string): Translator =>
  (value) =>
    /^[1-9]\d{0,4}$/.test(value) ? variables({ [name]: value }) : invalid('a number from 1 to 99999');

/** What `enable-opentelemetry: "true"` becomes, with the keys of the sampler. */
export function tracingOf(old: OldSettings): Carried {
  const sampler = old.text('otel-sampler', 'AlwaysOn');
  const ratio =
    sampler === 'TraceIdRatioBased'
      ? Number(old.text('otel-sampler-ratio', '0.01'))
      : Number(sampler !== 'AlwaysOff');
  if (!(ratio >= 0 && ratio <= 1)) return invalid('an otel-sampler-ratio from 0 to 1');
  return {
    ...became(
      'settings.tracing',
      'spans are named by method and path of the rule, and have the attributes of current conventions',
    ),
    settings: nested('tracing', { enabled: true, percent: Number((ratio * 100).toFixed(4)) }),
  };
}

/** The keys that count while OpenTelemetry is on. */
export const TRACING_KEYS: Readonly<Record<string, Translator>> = {
  'otlp-collector-host': (host, old) =>
    variables({
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://${host}:${old.text('otlp-collector-port', '4317')}`,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc',
    }),
  'otlp-collector-port': () => became('haproxy.agent.env'),
  'otel-service-name': (value) => variables({ OTEL_SERVICE_NAME: value }),
  'otel-max-queuesize': number('OTEL_BSP_MAX_QUEUE_SIZE'),
  'otel-schedule-delay-millis': number('OTEL_BSP_SCHEDULE_DELAY'),
  'otel-max-export-batch-size': number('OTEL_BSP_MAX_EXPORT_BATCH_SIZE'),
  'otel-sampler otel-sampler-ratio': () => became('settings.tracing.percent'),
  'otel-sampler-parent-based': (value) =>
    isTrue(value)
      ? became('settings.tracing')
      : differs('a request that continues a trace is sampled if its caller was'),
  'opentelemetry-trust-incoming-span': (value) => setting('tracing.continueTraces', isTrue(value)),
  'opentelemetry-config opentelemetry-operation-name': () =>
    unsupported('spans are named by method and path of the rule'),
};
