import { unescape } from 'node:querystring';

export const LABELS_FILE = 'maps/route-labels.map';

export interface RouteLabels {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly host: string;
  readonly path: string;
  readonly service: string;
  /** For the canary of an Ingress: the main Service, and the canary's backend as ingress-nginx names it. Otherwise both are empty. */
  readonly mainService: string;
  readonly canary: string;
}

/** Reads the fields that follow the id in a value of the map. plugins/routing/src/traffic/labels.ts writes them. */
export function readLabels(text: string): RouteLabels {
  const [kind = '', namespace = '', name = '', host = '', path = '', service = '', ...rest] = text.split(',');
  const [mainService = '', canary = ''] = rest;
  return { kind, namespace, name, host, path: unescape(path), service, mainService, canary };
}

/** After so many searches of the text, an index is cheaper. */
const MOST_SEARCHES = 50;

/** One version of the map, whose lines are `KEY ID,LABELS`. It is parsed only as far as needed, so that an apply costs nothing here. */
export class LabelsFile {
  readonly #content: Buffer;
  #index: Map<string, number> | undefined;
  #searches = 0;

  constructor(content: Buffer = Buffer.alloc(0)) {
    this.#content = content;
  }

  has(id: string): boolean {
    return this.#find(id) >= 0;
  }

  labels(id: string): RouteLabels | undefined {
    const at = this.#find(id);
    if (at < 0) return undefined;
    const end = this.#content.indexOf('\n', at);
    return readLabels(this.#content.toString('utf8', at + id.length + 2, end < 0 ? undefined : end));
  }

  /** Frees the index. */
  rest(): void {
    this.#index = undefined;
    this.#searches = 0;
  }

  #find(id: string): number {
    if (this.#searches++ < MOST_SEARCHES) return this.#content.indexOf(` ${id},`);
    if (this.#index === undefined) {
      this.#index = new Map();
      for (const found of this.#content.toString('latin1').matchAll(/ ([\w-]+),/g))
        this.#index.set(found[1]!, found.index);
    }
    return this.#index.get(id) ?? -1;
  }
}
