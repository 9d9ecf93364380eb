import type { MergedConfig, TemplateContent } from '@haptic/core/contract';
import { compileCode } from './compile.ts';
import type { NameRegistry } from './names/registry.ts';
import { Program, type Code } from './program.ts';

const GROUPS = ['templateSnippets', 'files', 'sslCertificates', 'k8sResources'] as const;

/**
 * Compiles configurations, and reuses the code for their variants. Validation tests render a configuration with other settings, and without
 * the snippets that later libraries add; compiling each variant would take most of a controller's start.
 */
export class Compiler {
  readonly #names: NameRegistry;
  /** By the main template, which all variants of a configuration share. */
  readonly #known = new WeakMap<TemplateContent, Code>();

  constructor(names: NameRegistry) {
    this.#names = names;
  }

  /** Each call returns a program with empty caches. @param dropped See `CompileOptions`. @throws Refused */
  compile(config: MergedConfig, dropped: ReadonlySet<string>): Program {
    const known = this.#known.get(config.haproxyConfig);
    if (known !== undefined && isVariant(config, dropped, known)) return new Program(config, known);
    const code = compileCode(config, this.#names, { dropped });
    this.#known.set(config.haproxyConfig, code);
    return new Program(config, code);
  }
}

/** Whether the code serves `config`: it has all names that the compiler has checked, and lacks only templates that no other one names. */
function isVariant(
  config: MergedConfig,
  dropped: ReadonlySet<string>,
  { config: whole, named }: Code,
): boolean {
  const contents = [
    config.haproxyConfig,
    ...GROUPS.flatMap((group): readonly TemplateContent[] => Object.values(config[group])),
  ];
  const isKept = (snippet: string): boolean =>
    Object.hasOwn(config.templateSnippets, snippet) ||
    (dropped.has(snippet) && !Object.hasOwn(whole.templateSnippets, snippet));
  return (
    GROUPS.every((group) => isPartOf(config[group], whole[group])) &&
    isPartOf(whole.watchedResources, config.watchedResources) &&
    isPartOf(whole.maps, config.maps) &&
    Object.keys(whole.settings).every((name) => Object.hasOwn(config.settings, name)) &&
    contents.every((content) => named.get(content)!.every(isKept))
  );
}

function isPartOf(part: Readonly<Record<string, object>>, whole: Readonly<Record<string, object>>): boolean {
  return Object.entries(part).every(([name, content]) => whole[name] === content);
}
