import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Collector } from './collector.ts';
import { exportOptions } from './environment.ts';
import { SpanQueue } from './span-queue.ts';

async function queueTo(answer: RequestListener) {
  const server = createServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const options = exportOptions({
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    OTEL_BSP_MAX_QUEUE_SIZE: '10',
    OTEL_BSP_MAX_EXPORT_BATCH_SIZE: '5',
  })!;
  const results = { exported: 0, dropped: 0, failed: 0 };
  const ended = (result: keyof typeof results, count: number): void => void (results[result] += count);
  const queue = new SpanQueue({ ...options, collector: new Collector(options), ended, failed: () => {} });
  const add = (count: number): void => {
    for (let added = 0; added < count; added++) if (queue.admits()) queue.add(() => ({ name: 'GET' }));
  };
  return { queue, results, add };
}

test('a collector that never answers keeps one batch and one queue, and does not hold up the end', async () => {
  const { queue, results, add } = await queueTo(() => {});
  add(1000);
  await queue.close();
  expect(results).toEqual({ exported: 0, dropped: 985, failed: 0 });
});

test('a batch is sent again after 503, and not after 400', async () => {
  const statuses = [503, 200, 400];
  const { queue, results, add } = await queueTo(
    (_, response) => void response.writeHead(statuses.shift()!).end(),
  );
  add(10);
  await vi.waitFor(() => expect(results).toEqual({ exported: 5, dropped: 0, failed: 5 }), 30_000);
  await queue.close();
});
