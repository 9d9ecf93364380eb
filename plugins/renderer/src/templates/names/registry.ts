import {
  checkTemplateGlobal,
  checkTemplateHelper,
  type MemberDoc,
  type MergedConfig,
  type TemplateGlobal,
  type TemplateHelper,
  type TemplateNames,
} from '@haptic/core/contract';
import { encodingHelpers, type Sha256 } from './encodings.ts';
import { builtInGlobals } from './globals.ts';
import { listHelpers } from './lists.ts';
import type { KnownGlobal, KnownHelper } from './known.ts';
import { networkHelpers } from './network.ts';
import { effectHelpers, type EffectHelper } from './effects.ts';
import { measureHelpers } from './measures.ts';
import { textHelpers, versionHelpers } from './texts.ts';

export interface NameDoc {
  readonly kind: 'global' | 'helper';
  readonly name: string;
  /** For a helper `name(a, b?) → type`; for a global just its name. */
  readonly signature: string;
  readonly doc: string;
  readonly members: readonly MemberDoc[];
}

export interface NameRegistry extends TemplateNames {
  readonly globals: ReadonlyMap<string, KnownGlobal>;
  readonly helpers: ReadonlyMap<string, KnownHelper>;
  /** The globals and helpers that plugins have added. */
  readonly ofPlugins?: ReadonlySet<string>;
  /** The documentation of every name, sorted. */
  reference(): readonly NameDoc[];
}

/**
 * Built-in names that an operator's plugins, macros and variables may override, because they may predate the built-in.
 * The built-in stays available as `$name`, which the shipped libraries use.
 */
export const YIELDING_NAMES: ReadonlySet<string> = new Set(['byteCount', 'gateway']);

const identifier = /^[A-Za-z_$][\w$]*$/;

/**
 * Creates the registry with the built-in names. Plugins add more. The hash function is injected, so that this module does not
 * depend on Node.js.
 */
export function createNames(sha256: Sha256): NameRegistry {
  const names = new Names();
  for (const global of builtInGlobals) names.globals.set(global.name, global);
  const tables = [
    effectHelpers,
    textHelpers,
    listHelpers,
    encodingHelpers(sha256),
    versionHelpers,
    networkHelpers,
    measureHelpers,
  ];
  for (const helper of tables.flat()) names.add(helper);
  return names;
}

/** Whether this is the shipped template engine's registry rather than that of a replacement engine. */
export function isNameRegistry(names: TemplateNames): names is NameRegistry {
  return names instanceof Names;
}

/** The documentation of all globals and helpers. */
export function namesReference(names: NameRegistry): readonly NameDoc[] {
  return names.reference();
}

class Names implements NameRegistry {
  readonly globals = new Map<string, KnownGlobal>();
  readonly helpers = new Map<string, KnownHelper>();
  readonly ofPlugins = new Set<string>();

  global(global: TemplateGlobal, ...more: readonly unknown[]): void {
    checkTemplateGlobal(global, ...more);
    this.#claim(global.name);
    this.ofPlugins.add(global.name);
    const { name, doc, members } = global;
    this.#set(this.globals, {
      name,
      doc,
      members: () => members,
      build: (input) => global.build(input),
    });
  }

  helper(helper: TemplateHelper, ...more: readonly unknown[]): void {
    checkTemplateHelper(helper, ...more);
    this.add(helper);
    this.ofPlugins.add(helper.name);
  }

  /** Registers a helper without validating it. Plugins go through `helper`, which validates first. */
  add(helper: TemplateHelper | EffectHelper): void {
    this.#claim(helper.name);
    this.#set(this.helpers, helper);
  }

  reference(): readonly NameDoc[] {
    const docs: NameDoc[] = [];
    for (const [key, global] of this.globals) {
      if (key !== global.name) continue;
      const { name, doc } = global;
      docs.push({ kind: 'global', name, signature: name, doc, members: documented(global) });
    }
    for (const [key, { name, signature, doc }] of this.helpers) {
      if (key !== name) continue;
      docs.push({ kind: 'helper', name, signature, doc, members: [] });
    }
    return docs.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  #find(name: string): object | undefined {
    return this.globals.get(name) ?? this.helpers.get(name);
  }

  #set<T extends { readonly name: string }>(table: Map<string, T>, known: T): void {
    const { name } = known;
    table.set(name, known);
    if (YIELDING_NAMES.has(name) && !this.#find(`$${name}`)) table.set(`$${name}`, known);
  }

  #claim(name: string): void {
    if (!identifier.test(name)) throw new Error(`"${name}" is no name that a template could write`);
    if (this.#find(name) === this.#find(`$${name}`)) {
      this.globals.delete(name);
      this.helpers.delete(name);
    } else if (this.#find(name)) {
      throw new Error(`templates already have a name "${name}"`);
    }
  }
}

/** A global's documented members. Those that depend on the configuration get a general description. */
function documented(global: KnownGlobal): readonly MemberDoc[] {
  return global.members({ watchedResources: {}, settings: {} } as unknown as MergedConfig);
}
