import { globSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** One npm package of the workspace. */
export interface Package {
  /** Relative to the root. */
  readonly folder: string;
  readonly name: string;
  readonly dependencies: readonly string[];
  /** Source files by import path: `@haptic/core/contract`. */
  readonly entries: Readonly<Record<string, string>>;
}

/** One source file, tests excepted, with what it imports. */
export interface Module {
  /** Relative to the root. */
  readonly path: string;
  readonly folder: string;
  /** Without comments. */
  readonly code: string;
  /** As written, type imports included. */
  readonly imports: readonly string[];
}

interface Manifest {
  readonly name: string;
  readonly workspaces?: readonly string[];
  readonly exports?: Readonly<Record<string, { readonly source?: string }>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

export function readJson(path: string): unknown {
  return JSON.parse(readFileSync(join(root, path), 'utf8'));
}

export function packages(): Package[] {
  const { workspaces = [] } = readJson('package.json') as Manifest;
  return workspaces
    .flatMap((pattern) => globSync(`${pattern}/package.json`, { cwd: root }))
    .map((path): Package => {
      const { name, dependencies = {}, exports = {} } = readJson(path) as Manifest;
      const folder = dirname(path);
      const entries = Object.entries(exports).flatMap(([entry, { source = '' }]) => {
        const [before = '', after = ''] = join(folder, source).split('*');
        const files = globSync(join(folder, source.replace('*', '**/*')), { cwd: root });
        const nameOf = (file: string) => entry.replace('*', file.slice(before.length, -after.length));
        return files.map((file) => [join(name, nameOf(file)), file]);
      });
      return { folder, name, dependencies: Object.keys(dependencies), entries: Object.fromEntries(entries) };
    });
}

/** What the tools and tests of the workspace may import. */
export function developmentDependencies(): string[] {
  return Object.keys((readJson('package.json') as Manifest).devDependencies ?? {});
}

export function modules(): Module[] {
  return packages().flatMap(({ folder }) =>
    globSync(`${folder}/src/**/*.ts`, { cwd: root })
      .filter((path) => !/\.(test|bench|soak|fuzz)\.ts$|\.d\.ts$/.test(path))
      .map((path) => {
        const code = withoutComments(readFileSync(join(root, path), 'utf8'));
        return { path, folder, code, imports: importsOf(code) };
      }),
  );
}

/** Where a relative import leads, relative to the root; undefined for a package. */
export function target(module: Module, specifier: string): string | undefined {
  return specifier.startsWith('.') ? normalize(join(dirname(module.path), specifier)) : undefined;
}

/** `@scope/name` or `name` of `name/inside`. */
export function packageOf(specifier: string): string {
  return specifier
    .split('/')
    .slice(0, specifier.startsWith('@') ? 2 : 1)
    .join('/');
}

/** Good enough for formatted code: no source of ours holds an import in a text. */
function importsOf(code: string): string[] {
  const statements =
    /^(?:import|export)(?:\s+type\b)?[^;'"]*?\bfrom\s+['"]([^'"]+)['"]|^import\s+['"]([^'"]+)['"]/gm;
  const calls = /\bimport\(\s*['"]([^'"]+)['"]/g;
  return [
    ...Array.from(code.matchAll(statements), ([, from, bare]) => from ?? bare!),
    ...Array.from(code.matchAll(calls), ([, called]) => called!),
  ];
}

function withoutComments(code: string): string {
  return code.replaceAll(/^\s*\/\*[\s\S]*?\*\//gm, '').replaceAll(/(^|\s)\/\/.*$/gm, '$1');
}
