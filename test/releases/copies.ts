import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseOnce } from '../parse-once.ts';
import { releases } from './index.ts';

// Operators replace a snippet by an edited copy, which keeps the text of its release through upgrades.

export interface Entry {
  readonly template?: string;
  readonly internal?: boolean;
  readonly formerly?: readonly string[];
}

type Entries = Readonly<Record<string, Entry>>;

export interface Library {
  readonly haproxyConfig?: Entry;
  readonly templateSnippets?: Entries;
  readonly files?: Entries;
  readonly [key: string]: unknown;
}

/** Libraries by name. */
export type Libraries = Readonly<Record<string, Library>>;

function librariesIn(folder: string): Libraries {
  const read = (file: string) => parseOnce(readFileSync(join(folder, file), 'utf8')) as Library;
  return Object.fromEntries(readdirSync(folder).map((file) => [basename(file, '.yaml'), read(file)]));
}

export const present = librariesIn(join(import.meta.dirname, '../../chart/libraries'));

/** The libraries of each release, oldest first. */
export const releasedLibraries: ReadonlyMap<string, Libraries> = new Map([
  ['first', librariesIn(join(import.meta.dirname, '0.1.0/first-libraries'))],
  ...releases.map(({ version, chart }) => [version, librariesIn(join(chart, 'libraries'))] as const),
]);

export function entriesOf(libraries: Libraries, kind: string): Entries {
  return Object.fromEntries(
    Object.values(libraries).flatMap((library) => Object.entries(library[kind] ?? {})),
  );
}

/** What an operator has copied from a release. */
export interface Copy {
  readonly release: string;
  readonly what: string;
  /** The spec of the config. */
  readonly config?: Library;
  /** Whole libraries in the folder of the config. */
  readonly libraries?: Libraries;
  /** Whether the copy has the frontend of its release. */
  readonly hasFrontend: boolean;
}

/** The entries that an operator may copy without naming their digest. */
function openEntriesOf(libraries: Libraries, kind: string): Entries {
  return Object.fromEntries(Object.entries(entriesOf(libraries, kind)).filter(([, one]) => !one.internal));
}

function together(release: string, libraries: Libraries): readonly Copy[] {
  const templateSnippets = openEntriesOf(libraries, 'templateSnippets');
  const files = openEntriesOf(libraries, 'files');
  const haproxyConfig = libraries['base']!.haproxyConfig!;
  const libraryRefs = Object.keys(libraries)
    .filter((name) => !name.startsWith('annotations-haproxy'))
    .toSorted((a, b) => ORDER.indexOf(a.split('-')[0]!) - ORDER.indexOf(b.split('-')[0]!) || (a < b ? -1 : 1))
    .map((name) => ({ name, revision: 'any' }));
  return [
    { what: 'all snippets and files', config: { haproxyConfig, templateSnippets, files }, hasFrontend: true },
    { what: 'all snippets', config: { templateSnippets }, hasFrontend: true },
    { what: 'all files', config: { files }, hasFrontend: false },
    { what: 'the list of libraries', config: { libraryRefs }, hasFrontend: false },
    { what: 'all libraries', config: { libraryRefs }, libraries, hasFrontend: true },
    ...Object.entries(libraries)
      .filter(([name]) => libraryRefs.some((ref) => ref.name === name))
      .map(([name, library]) => ({
        what: `${name}.yaml`,
        libraries: { [name]: library },
        hasFrontend: name === 'base',
      })),
  ].map((copy) => ({ release, ...copy }));
}

const ORDER = ['base', 'features', 'ingress', 'ssl', 'gateway', 'annotations'];

/** Copies of several entries or of whole libraries. */
export const largeCopies: readonly Copy[] = [...releasedLibraries].flatMap(([release, libraries]) =>
  together(release, libraries),
);

/** A copy for each text that a snippet or file had in a release and does not have today. */
export const singleCopies: readonly Copy[] = (() => {
  const seen = new Set<string>();
  const isNew = (name: string, { template }: Entry): boolean =>
    seen.size < seen.add(`${name} ${template}`).size;
  const singles = (release: string, libraries: Libraries): Copy[] => {
    const haproxyConfig = libraries['base']!.haproxyConfig!;
    const named = ['templateSnippets', 'files'].flatMap((kind) =>
      Object.entries(openEntriesOf(libraries, kind)).map(
        ([name, entry]) => [name, entry, { [kind]: { [name]: entry } }] as const,
      ),
    );
    return [['haproxyConfig', haproxyConfig, { haproxyConfig }] as const, ...named]
      .filter(([name, entry]) => isNew(name, entry))
      .map(([what, , config]) => ({ release, what, config, hasFrontend: what === 'frontend' }));
  };
  singles('present', present);
  return [...releasedLibraries].flatMap(([release, libraries]) => singles(release, libraries));
})();
