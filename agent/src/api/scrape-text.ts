import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Scrape, TrafficService } from '../services.ts';
import { asOpenMetrics } from '../traffic/exposition.ts';

export const OPEN_METRICS = 'application/openmetrics-text';
/** About a millisecond of work. */
const CHUNK_LENGTH = 100_000;

/** All metrics, in chunks. The series by route may take many megabytes, and records must be read meanwhile. */
export async function* scrapeText(
  scrape: Scrape,
  traffic: TrafficService | undefined,
  isOpenMetrics: boolean,
): AsyncIterable<string> {
  const own = await scrape.text();
  let chunk = isOpenMetrics ? asOpenMetrics(own) : own;
  for (const part of (await traffic?.series(isOpenMetrics)) ?? []) {
    for (const text of part) {
      chunk += text;
      if (chunk.length < CHUNK_LENGTH) continue;
      yield chunk;
      chunk = '';
      await nextTurn();
    }
  }
  yield isOpenMetrics ? `${chunk}# EOF\n` : chunk;
}
