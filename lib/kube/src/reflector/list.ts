import type { KubeObject } from '@haptic/core/contract';
import { z } from 'zod';
import type { KubeApi } from '../api.ts';
import { isApiError } from '../api-error.ts';

function hasName(item: unknown): boolean {
  const name: unknown = (item as Partial<KubeObject> | null)?.metadata?.name;
  return typeof name === 'string' && name !== '';
}

/** One page of a list response. The items are not validated here. */
const ListPage = z.object({
  metadata: z.object({ resourceVersion: z.string().min(1), continue: z.string().optional() }),
  items: z
    .array(z.custom<Record<string, unknown>>(hasName, 'expected an object with metadata.name'))
    .nullish(),
});

export interface ListRequest {
  readonly path: string;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly pageSize: number;
  /** Milliseconds for one page. */
  readonly timeout: number;
}

export interface ListResult {
  /** `resourceVersion` at which a watch continues. */
  readonly resourceVersion: string;
  readonly items: readonly KubeObject[];
}

/** How often a paginated list is tried. If its continue token keeps expiring, the list is requested without pagination. */
const PAGED_ATTEMPTS = 2;

/** Reads a complete list at one revision, page by page. `take` converts each item while its page is parsed. */
export async function listAll(
  api: KubeApi,
  request: ListRequest,
  take: (raw: Record<string, unknown>) => KubeObject | undefined,
  signal: AbortSignal,
): Promise<ListResult> {
  for (let attempt = 1; ; attempt++) {
    const paged = attempt <= PAGED_ATTEMPTS;
    try {
      return await listPages(api, { ...request, pageSize: paged ? request.pageSize : 0 }, take, signal);
    } catch (error) {
      // The token of the next page expired. Pages of two revisions would be inconsistent, so the list starts again.
      if (!paged || !isApiError(error, 410)) throw error;
    }
  }
}

async function listPages(
  api: KubeApi,
  { path, labelSelector, fieldSelector, pageSize, timeout }: ListRequest,
  take: (raw: Record<string, unknown>) => KubeObject | undefined,
  signal: AbortSignal,
): Promise<ListResult> {
  const items: KubeObject[] = [];
  const limit = pageSize > 0 ? String(pageSize) : undefined;
  let next: string | undefined;
  for (;;) {
    const query = { labelSelector, fieldSelector, limit, continue: next };
    // A 429 for a later page must not cost the pages before it.
    const client = next === undefined ? api : api.patient();
    const page = parsePage(await client.json({ path, query, timeout, signal }), path);
    for (const raw of page.items ?? []) {
      const object = take(raw);
      if (object !== undefined) items.push(object);
    }
    next = page.metadata.continue === '' ? undefined : page.metadata.continue;
    if (next === undefined) return { items, resourceVersion: page.metadata.resourceVersion };
  }
}

function parsePage(answer: unknown, path: string): z.output<typeof ListPage> {
  const parsed = ListPage.safeParse(answer);
  if (!parsed.success) throw new SyntaxError(`list of ${path}: ${z.prettifyError(parsed.error)}`);
  return parsed.data;
}
