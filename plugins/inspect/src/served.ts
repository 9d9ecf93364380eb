import {
  backendOf,
  describeRef,
  filePath,
  OBJECT_FILES,
  PREVIEWS,
  type KubeObject,
  type MapFile,
  type Backend,
  type ObjectFiles,
  type ObjectRef,
  type PluginContext,
  type Rendered,
  type RenderedInput,
  type RenderInput,
  type RenderPlan,
} from '@haptic/core/contract';
import {
  COMPILATIONS,
  isTwin,
  type Compilation,
  type RouteOrigin,
  type SourcePort,
  type Table,
} from '@haptic/routing';
import { lookUp, tablesByHost, type MapHit } from './lookups.ts';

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
  readonly #maps = new Map<string, MapFile | undefined>();

  constructor({ input, rendered, compiled, files }: ServedOptions) {
    this.input = input;
    this.rendered = rendered;
    this.plan = rendered.plan;
    this.tables = compiled?.tables ?? [];
    this.ports = compiled?.ports ?? [];
    this.#files = files;
  }

  map(name: string): MapFile | undefined {
    if (!this.#maps.has(name)) this.#maps.set(name, this.plan.maps[filePath('map', name)]);
    return this.#maps.get(name);
  }

  /** Looks a key up as HAProxy would: exactly, or by longest prefix in a `beg` map. Never returns entries of secret maps. */
  lookup(name: string, key: string): MapHit | undefined {
    const map = this.map(name);
    return map === undefined || map.secret ? undefined : lookUp(map, key);
  }

  /** The tables of all listeners for a host pattern as in `hosts.map`: `shop.test`, `*.test` or `*`. */
  tablesOf(host: string): readonly Table[] {
    return tablesByHost(this.tables)(host);
  }

  /** Finds a backend by name. If it was added without a reload, returns the placeholder backend that serves it (`spares.map`). */
  backend(wanted: string): (Pick<Backend, 'servers'> & { readonly name: string }) | undefined {
    const name = this.lookup('spares', wanted)?.value ?? wanted;
    const backend = backendOf(this.plan, name);
    return backend && { name, servers: backend.servers.filter((server) => !isTwin(server)) };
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

/** A render of this host, with its routes. */
export function servedOf(
  { use, tryUse }: Pick<PluginContext, 'use' | 'tryUse'>,
  render: RenderedInput,
): Served {
  const compiled = tryUse(COMPILATIONS)?.of(use(PREVIEWS).asRendered(render.input));
  return new Served({ ...render, compiled, files: tryUse(OBJECT_FILES) });
}
