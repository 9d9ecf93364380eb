import {
  serviceKey,
  type MergedConfig,
  type RenderInput,
  type ServiceKey,
  type StoreView,
} from '@haptic/core/contract';
import type { CompiledRoutes } from './compiler.ts';

type Input = Pick<RenderInput, 'config' | 'view'>;

/** The compiled routes of each render, for as long as its input is in use. */
export class Compilations {
  readonly #known = new WeakMap<MergedConfig, WeakMap<StoreView, CompiledRoutes>>();

  add({ config, view }: Input, compiled: CompiledRoutes): void {
    this.#known.set(config, (this.#known.get(config) ?? new WeakMap()).set(view, compiled));
  }

  /** Undefined if the templates do not read the global `routing`. */
  of({ config, view }: Input): CompiledRoutes | undefined {
    return this.#known.get(config)?.get(view);
  }
}
export const COMPILATIONS: ServiceKey<Pick<Compilations, 'of'>> = serviceKey('compilations');
