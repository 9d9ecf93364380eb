import { GLOBAL_TEST, type YieldedName } from '../contract/config.ts';
import type { Hash } from './digest.ts';
import type { ParsedSource } from './parse-source.ts';
import { REFERRED, withRenamed } from './references.ts';
import { entryDigest, isCopy, type Entry } from './replacing.ts';
import type { ParsedContent } from './source-schema.ts';

// An operator may have used a name before a release gave it to an entry of a library. Both entries then stay: the library's gets
// another name, and the references of the libraries follow.

const KINDS = [...REFERRED, 'k8sResources', 'validationTests'] as const;
type Kind = (typeof KINDS)[number];
type Entries = Readonly<Record<string, Entry>>;

const entriesOf = ({ content }: ParsedSource, kind: Kind): Entries => content[kind] as Entries;

/** Whether `library` gives way to an entry that `own` has under one of its names. */
export function givesWay({ content }: ParsedSource, own: ParsedSource, name: string): boolean {
  return content.reservedNames?.includes(name) === false && own.content.reservedNames === undefined;
}

function yields(library: ParsedSource, own: ParsedSource, kind: Kind, name: string): boolean {
  if (own === library || name === GLOBAL_TEST || !Object.hasOwn(entriesOf(own, kind), name)) return false;
  const [original, entry] = [entriesOf(library, kind)[name]!, entriesOf(own, kind)[name]!];
  if (entry.replaces !== undefined || isCopy(entry, original)) return false;
  const overrides = own.source.kind === 'config' && kind !== 'validationTests';
  return overrides ? original.internal === true : givesWay(library, own, name);
}

function yieldedBy(library: ParsedSource, sources: readonly ParsedSource[], hash: Hash): YieldedName[] {
  const of = library.source.name;
  return KINDS.flatMap((kind) =>
    Object.entries(entriesOf(library, kind)).flatMap(([name, entry]) => {
      const own = sources.find((source) => yields(library, source, kind, name));
      if (own === undefined) return [];
      // "-" sorts before all other characters of names, so the entry keeps its place in a glob.
      const renamed = `${name}--${of.replaceAll(/[^\w-]/g, '_')}`;
      const digest = entry.internal === true && { digest: entryDigest(entry, hash) };
      return [{ kind, name, of, to: own.source.name, renamed, ...digest }];
    }),
  );
}

function renamedIn(library: ParsedSource, yielded: readonly YieldedName[]): ParsedSource {
  const { source, content } = library;
  const own = yielded.filter(({ of }) => of === source.name);
  const followed = content.reservedNames === undefined ? own : yielded;
  if (source.kind === 'config' || followed.length === 0) return library;
  const namesOf = (list: readonly YieldedName[], kind: Kind) =>
    new Map(list.filter((one) => one.kind === kind).map(({ name, renamed }) => [name, renamed]));
  const follow = (text: string): string =>
    REFERRED.reduce((changed, kind) => withRenamed(changed, kind, namesOf(followed, kind)), text);
  const changed = <T extends Entry & { readonly assertions?: readonly { readonly target?: string }[] }>(
    entry: T,
  ): T => ({
    ...entry,
    ...(entry.template !== undefined && { template: follow(entry.template) }),
    ...(entry.assertions && {
      assertions: entry.assertions.map((one) =>
        one.target === undefined ? one : { ...one, target: follow(one.target) },
      ),
    }),
  });
  const kinds = KINDS.map((kind) => {
    const names = namesOf(own, kind);
    const entries = Object.entries(entriesOf(library, kind));
    return [
      kind,
      Object.fromEntries(entries.map(([name, entry]) => [names.get(name) ?? name, changed(entry)])),
    ];
  });
  const written = (step: string | number) => own.find(({ renamed }) => renamed === step)?.name ?? step;
  return {
    ...library,
    source: { ...source, locate: (path, of) => source.locate?.(path.map(written), of) },
    content: {
      ...content,
      ...(Object.fromEntries(kinds) as Pick<ParsedContent, Kind>),
      ...(content.haproxyConfig && { haproxyConfig: changed(content.haproxyConfig) }),
    },
  };
}

/** Renames the entries of libraries whose names an operator has used for entries of their own. */
export function yieldNames(
  sources: readonly ParsedSource[],
  hash: Hash,
): { readonly sources: readonly ParsedSource[]; readonly yielded: readonly YieldedName[] } {
  const yielded = sources.slice(0, -1).flatMap((library) => yieldedBy(library, sources, hash));
  return { sources: sources.map((source) => renamedIn(source, yielded)), yielded };
}
