import { readFileSync } from 'node:fs';
import { validateHeaderName, validateHeaderValue } from 'node:http';
import { hostname } from 'node:os';
import { unescape } from 'node:querystring';
import { Refused } from '@haptic/core/contract';

const PROTOCOLS = ['http/protobuf', 'http/json', 'grpc'] as const;

/** The export of spans, as the variables of OpenTelemetry's specification describe it. Times are milliseconds. */
export interface ExportOptions {
  readonly url: URL;
  readonly protocol: (typeof PROTOCOLS)[number];
  readonly headers: Readonly<Record<string, string>>;
  readonly gzip: boolean;
  readonly timeout: number;
  readonly tls: { readonly ca?: Buffer; readonly cert?: Buffer; readonly key?: Buffer };
  readonly resource: Readonly<Record<string, string>>;
  readonly delay: number;
  readonly queueSize: number;
  readonly batchSize: number;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** Undefined without an endpoint, or if a variable turns the export off. @throws Refused with all invalid variables */
export function exportOptions(env: Environment): ExportOptions | undefined {
  const problems: { where: string; message: string }[] = [];
  /** Reads the first variable that has a value. `parse` throws, or returns undefined, for an invalid one. */
  const read = <T>(names: readonly string[], expected: string, parse: (text: string) => T | undefined) => {
    const name = names.find((one) => env[one]?.trim());
    if (name === undefined) return undefined;
    try {
      const value = parse(env[name]!.trim());
      if (value !== undefined) return value;
    } catch {
      // Reported below, without the value: it may be a secret.
    }
    return void problems.push({ where: name, message: `expected ${expected}` });
  };
  const otlp = (name: string): string[] => [
    `OTEL_EXPORTER_OTLP_TRACES_${name}`,
    `OTEL_EXPORTER_OTLP_${name}`,
  ];
  const word = <T extends string>(names: string[], words: readonly T[]) =>
    read(names, `one of ${words.join(', ')}`, (text) => words.find((one) => one === text.toLowerCase()));
  const number = (names: string[], most: number) =>
    read(names, `a whole number from 1 to ${most}`, (text) =>
      /^[1-9]\d*$/.test(text) && Number(text) <= most ? Number(text) : undefined,
    );
  const file = (name: string) => read(otlp(name), 'a readable file', (path) => readFileSync(path));

  if (env['OTEL_SDK_DISABLED']?.toLowerCase() === 'true' || env['OTEL_TRACES_EXPORTER'] === 'none')
    return undefined;
  const protocol = word(otlp('PROTOCOL'), PROTOCOLS) ?? 'http/protobuf';
  const isInsecure = word(otlp('INSECURE'), ['true', 'false']) === 'true';
  const url = read(otlp('ENDPOINT'), 'a URL such as http://collector:4318', (text) => {
    const scheme = protocol === 'grpc' && !text.includes('://') ? `http${isInsecure ? '' : 's'}://` : '';
    const parsed = new URL(scheme + text);
    if (!env[otlp('ENDPOINT')[0]!]?.trim()) parsed.pathname = parsed.pathname.replace(/\/?$/, '/v1/traces');
    return /^https?:$/.test(parsed.protocol) ? parsed : undefined;
  });
  const [ca, cert, key] = [file('CERTIFICATE'), file('CLIENT_CERTIFICATE'), file('CLIENT_KEY')];
  const queueSize = number(['OTEL_BSP_MAX_QUEUE_SIZE'], 100_000) ?? 2048;
  const [pod, namespace, service] = [
    env['HAPTIC_POD_NAME'],
    env['HAPTIC_POD_NAMESPACE'],
    env['OTEL_SERVICE_NAME'],
  ];
  const options = {
    protocol,
    headers: read(otlp('HEADERS'), 'headers as name=value,name=value', headersOf) ?? {},
    gzip: word(otlp('COMPRESSION'), ['gzip', 'none']) === 'gzip',
    timeout: number(otlp('TIMEOUT'), 600_000) ?? 10_000,
    tls: { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) },
    resource: {
      'service.name': 'haptic',
      'service.instance.id': pod ?? hostname(),
      ...(pod && { 'k8s.pod.name': pod }),
      ...(namespace && { 'k8s.namespace.name': namespace }),
      ...read(['OTEL_RESOURCE_ATTRIBUTES'], 'pairs as name=value,name=value', pairsOf),
      ...(service && { 'service.name': service }),
    },
    delay: number(['OTEL_BSP_SCHEDULE_DELAY'], 600_000) ?? 5_000,
    queueSize,
    batchSize: Math.min(queueSize, number(['OTEL_BSP_MAX_EXPORT_BATCH_SIZE'], 100_000) ?? 512),
  };
  if (problems.length > 0) throw new Refused(problems);
  return url && { url, ...options };
}

function pairsOf(text: string): Record<string, string> | undefined {
  const pairs = text
    .split(',')
    .filter((pair) => pair.trim() !== '')
    .map((pair) => /^\s*([^=\s]+)\s*=(.*)$/s.exec(pair));
  if (pairs.includes(null)) return undefined;
  return Object.fromEntries(pairs.map((pair) => [unescape(pair![1]!), unescape(pair![2]!.trim())]));
}

function headersOf(text: string): Record<string, string> | undefined {
  const pairs = pairsOf(text);
  for (const [name, value] of Object.entries(pairs ?? {})) {
    validateHeaderName(name);
    validateHeaderValue(name, value);
  }
  return pairs;
}
