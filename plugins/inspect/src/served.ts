import {
  describeRef,
  filePath,
  type KubeObject,
  type MapFile,
  type Backend,
  type ObjectFiles,
  type ObjectRef,
  type Rendered,
  type RenderInput,
  type RenderPlan,
} from '@haptic/core/contract';
import type { Compilation, RouteOrigin, SourcePort, Table } from '@haptic/routing';

export interface MapHit {
  readonly key: string;
  readonly value: string;
  /** The first line is 1. */
  readonly line: number;
}

export interface ServedOptions {
  readonly input: RenderInput;
  readonly rendered: Rendered;
  readonly compiled: Compilation | undefined;
  readonly files?: ObjectFiles | undefined;
}

/** One render, with the routes and objects that it was made from. */
export class Served {
  readonly input: RenderInput;
  readonly rendered: Rendered;
  readonly plan: RenderPlan;
  readonly tables: readonly Table[];
  readonly ports: readonly SourcePort[];
  readonly #files: ObjectFiles | undefined;

  constructor({ input, rendered, compiled, files }: ServedOptions) {
    this.input = input;
    this.rendered = rendered;
    this.plan = rendered.plan;
    this.tables = compiled?.tables ?? [];
    this.ports = compiled?.ports ?? [];
    this.#files = files;
  }

  map(name: string): MapFile | undefined {
    return this.plan.maps[filePath('map', name)];
  }

  /** Looks a key up as HAProxy would: exactly, or by longest prefix in a `beg` map. Never returns entries of secret maps. */
  lookup(name: string, key: string): MapHit | undefined {
    const map = this.map(name);
    if (map === undefined || map.secret) return undefined;
    let hit: MapHit | undefined;
    for (const [index, [own, value]] of map.entries.entries()) {
      if (own === key) return { key, value, line: index + 1 };
      // The entries are sorted, so a longer prefix comes later.
      if (map.match === 'beg' && key.startsWith(own)) hit = { key: own, value, line: index + 1 };
    }
    return hit;
  }

  /** Finds a backend by name. If it was added without a reload, returns the placeholder backend that serves it (`spares.map`). */
  backend(wanted: string): (Pick<Backend, 'servers'> & { readonly name: string }) | undefined {
    const name = this.lookup('spares', wanted)?.value ?? wanted;
    const backend = this.plan.backends[name];
    return backend && { name, servers: backend.servers };
  }

  /** The name of a backend in HAProxy, and the number of its endpoints that take new requests. */
  readiness(name: string): { readonly backend: string; readonly ready?: number } {
    const backend = this.backend(name);
    if (backend === undefined && this.isExternal(name)) return { backend: name };
    return {
      backend: backend?.name ?? name,
      ready: backend?.servers.filter(({ state }) => state === 'ready').length ?? 0,
    };
  }

  /** Whether HAProxy finds the server of this backend by DNS. */
  isExternal(backend: string): boolean {
    return this.plan.sections.some(({ name }) => name === `backend ${backend}`);
  }

  object({ kind, namespace, name }: ObjectRef): KubeObject | undefined {
    const { view } = this.input;
    return view.watches
      .values()
      .map((watch) => view.watch(watch).get(namespace, name))
      .find((object) => object?.kind === kind);
  }

  get isOfFolders(): boolean {
    return this.#files !== undefined;
  }

  /** `Ingress default/shop`, followed by `(shop.yaml:12)` if the object was read from a file. */
  describe(object: ObjectRef, field: readonly (string | number)[] = [], detail = ''): string {
    const position = this.#files?.locate(object, field);
    return `${describeRef(object)}${detail}${position ? ` (${position.file}:${position.line})` : ''}`;
  }

  /** Like `describe`, with the line of the route's path, or of its rule for kinds without `http.paths`. */
  describeRule({ object, rule, index }: RouteOrigin): string {
    return this.describe(object, ['spec', 'rules', rule, 'http', 'paths', index], ` rule ${rule}`);
  }
}
