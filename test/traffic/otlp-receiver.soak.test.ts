import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { onCleanup } from '../haproxy/cleanup.ts';
import { canConnect } from '../haproxy/connect.ts';
import { freePort } from '../haproxy/free-port.ts';
import { origin } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { ingress } from '../support/objects.ts';
import { app, countedSite } from './counted-site.ts';
import { spansOf } from './spans.ts';

const [TRACE, PARENT] = ['0af7651916cd43dd8448eb211c80319c', 'b7ad6b7169203331'];

let program: string;
beforeAll(async () => {
  program = join(await tempDir(), 'otlp-receiver');
  const env = { CGO_ENABLED: '0', GOTOOLCHAIN: 'auto', GOWORK: 'off' };
  const args = ['build', '-trimpath', '-buildvcs=false', '-o', program];
  await execa('go', args, { cwd: join(import.meta.dirname, 'otlp-receiver'), env });
}, 1_800_000);

forEachVersion(
  ({ binary }) => {
    test.each([
      ['grpc', 'none'],
      ['grpc', 'gzip'],
      ['http/protobuf', 'gzip'],
      ['http/json', 'none'],
    ])("the collector's receiver reads the spans over %s, compression %s", async (protocol, compression) => {
      const ports = [await freePort(), await freePort()];
      const site = await countedSite(binary, {
        objects: [
          ingress('shop', { paths: { '/cart': 'web' } }),
          ...app('web', (await origin('web', { status: 500 })).port),
        ],
        config: { settings: { tracing: { enabled: true } } },
        env: {
          OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${ports[protocol === 'grpc' ? 0 : 1]}`,
          OTEL_EXPORTER_OTLP_PROTOCOL: protocol,
          OTEL_EXPORTER_OTLP_COMPRESSION: compression,
          OTEL_RESOURCE_ATTRIBUTES: 'deployment.environment.name=a%2Cb',
          OTEL_BSP_SCHEDULE_DELAY: '100',
        },
      });
      const headers = { traceparent: `00-${TRACE}-${PARENT}-01`, 'user-agent': 'ü'.repeat(70) };
      const startedAt = Date.now();
      for (let sent = 0; sent < 600; sent++)
        await request(site.port, { host: 'shop.test', path: '/cart/1', headers });

      // The receiver starts late, so the agent has to try again.
      const receiver = execa(
        program,
        ports.map((port) => `127.0.0.1:${port}`),
        { reject: false },
      );
      onCleanup(() => void receiver.kill());
      let printed = '';
      receiver.stdout.setEncoding('utf8').on('data', (text: string) => (printed += text));
      await until(() => canConnect(ports[1]!));
      await until(
        async () => (await site.scrape()).sum('haptic_spans_total', { result: 'exported' }) === 600,
      );
      const spans = () => printed.split('\n').slice(0, -1).flatMap(spansOf);
      await until(() => new Set(spans().map(({ spanId }) => spanId)).size === 600);
      expect(spans()[0]).toMatchObject({
        traceId: TRACE,
        parentSpanId: PARENT,
        name: 'GET /cart',
        kind: 2,
        scope: 'haptic',
        status: { code: 2 },
        resource: { 'service.name': 'haptic', 'deployment.environment.name': 'a,b' },
        attributes: { 'http.response.status_code': 500, 'user_agent.original': headers['user-agent'] },
      });
      expect(
        spans().filter(
          ({ startMs, endMs }) => startMs < startedAt - 1000 || endMs < startMs || endMs > Date.now(),
        ),
      ).toEqual([]);
    });
  },
  ['3.4'],
);
