import {
  serviceKey,
  type MergedConfig,
  type RenderInput,
  type ServiceKey,
  type StoreView,
} from '@haptic/core/contract';
import type { List } from '@haptic/collections';
import type { CompiledRoutes } from './compiler.ts';
import type { RouteSource } from './service.ts';
import type { Shadowed } from './match/shadow.ts';
import type { SourcePort } from './model/source-port.ts';
import type { Table } from './match/table.ts';

type Input = Pick<RenderInput, 'config' | 'view'>;

interface Known {
  readonly tables: List<Table>;
  readonly shadowed: readonly Shadowed[];
}

export interface Compilation extends Pick<CompiledRoutes, 'tables'> {
  readonly ports: readonly SourcePort[];
}

/** The compiled routes of each render, for as long as its input is in use. */
export class Compilations {
  readonly #known = new WeakMap<MergedConfig, WeakMap<StoreView, Known>>();

  readonly #sources: ReadonlyMap<string, RouteSource>;

  constructor(sources: ReadonlyMap<string, RouteSource> = new Map()) {
    this.#sources = sources;
  }

  add({ config, view }: Input, tables: List<Table>, shadowed: readonly Shadowed[] = []): void {
    this.#known.set(config, (this.#known.get(config) ?? new WeakMap()).set(view, { tables, shadowed }));
  }

  /** The routes of a render that get no traffic. */
  shadowedOf({ config, view }: Input): readonly Shadowed[] | undefined {
    return this.#known.get(config)?.get(view)?.shadowed;
  }

  /** Undefined if the templates do not read the global `routing`. */
  of(input: Input): Compilation | undefined {
    const tables = this.#known.get(input.config)?.get(input.view)?.tables;
    return (
      tables && {
        tables: tables.toArray(),
        ports: [...this.#sources.values()].flatMap((source) => source.ports?.(input) ?? []),
      }
    );
  }
}
export const COMPILATIONS: ServiceKey<Pick<Compilations, 'of' | 'shadowedOf'>> = serviceKey('compilations');
