import { didYouMean, Refused, type JsonObject, type MergedConfig } from '@haptic/core/contract';
import type { Outcome, Spelling } from './outcome.ts';
import { readers } from './readers/index.ts';
import { OWN_PREFIX, prefixOf, rowOf, targetsOf, type Row } from './row.ts';
import { annotationSettings, type AnnotationSettings } from './settings.ts';
import { syntaxes } from './syntaxes/index.ts';

/** The annotations of another controller. */
export interface Dialect {
  readonly name: string;
  /** The controller's annotation prefixes. Declarations are written with the first one. */
  readonly prefixes: readonly string[];
  readonly classes: readonly string[];
  /** Annotations of HAPTIC that reproduce that controller's defaults for every Ingress. */
  readonly implies: Spelling;
}

const FEATURE = /^(?:route|backend|tls|rules)(?:\.[A-Za-z0-9]+)+$/;

/** The declared annotations of a configuration, indexed. */
export class AnnotationTables {
  readonly settings: AnnotationSettings;
  /** The annotation declarations by name and by alias. */
  readonly rows = new Map<string, Row>();
  /** The other controllers whose annotation library is enabled. */
  readonly dialects: readonly Dialect[];
  /** The declarations of `rows`, indexed by prefix and then by the rest of the name. */
  readonly #byPrefix = new Map<string, Map<string, Row>>();
  readonly #known: readonly Dialect[];
  readonly #prefixes: ReadonlySet<string>;
  /** Declarations that are required or have a default, keyed by the annotation that they depend on ('' for none). */
  readonly #followers = new Map<string, Row[]>();

  /** @throws Refused for mistakes in declarations and settings */
  constructor(annotations: MergedConfig['annotations'], settings: JsonObject) {
    const hasLibrary = Object.values(annotations).some(({ feature }) => feature !== undefined);
    // Without the annotations library, `settings.annotations` may belong to an operator's templates and is not parsed.
    const isRequired = (settings['annotations'] as JsonObject | undefined)?.['required'] !== undefined;
    this.settings = annotationSettings(hasLibrary || isRequired ? settings : {});
    // Sort the names, so that the result is the same whether the library came from the API server or from a file.
    for (const [position, name] of Object.keys(annotations).toSorted().entries()) {
      refusing(`annotations.${name}`, () =>
        this.#add(rowOf(name, annotations[name]!, this.settings.defaults[name], position)),
      );
    }
    for (const [name, row] of this.rows) {
      const rows = this.#byPrefix.get(row.prefix) ?? new Map<string, Row>();
      this.#byPrefix.set(row.prefix, rows.set(name.slice(row.prefix.length), row));
    }
    const translated = new Set(
      this.rows
        .values()
        .filter(({ content }) => content.means)
        .map(({ prefix }) => prefix),
    );
    this.#known = Object.keys(this.settings.dialects)
      .toSorted()
      .map((name) => ({ name, ...this.settings.dialects[name]! }));
    this.dialects = this.#known.filter(({ prefixes }) => translated.has(prefixes[0]!));
    this.#prefixes = new Set([
      ...this.#known.flatMap(({ prefixes }) => prefixes),
      ...(hasLibrary ? [OWN_PREFIX] : []),
    ]);
    this.#check(Object.keys(annotations));
  }

  /** Whether an annotation is declared, or has the prefix of HAPTIC or of an emulated controller. */
  concerns(name: string): boolean {
    return this.rows.has(name) || this.#prefixes.has(prefixOf(name));
  }

  /** Picks the controller to emulate for an Ingress: by its annotation prefixes, then by its class, then by the setting. */
  dialectOf(names: readonly string[], className: unknown): Dialect | undefined {
    const uses = (prefix: string): boolean => names.some((name) => name.startsWith(prefix));
    const sure = this.dialects.filter(({ prefixes }) => uses(prefixes[0]!));
    const used = sure.length > 0 ? sure : this.dialects.filter(({ prefixes }) => prefixes.some(uses));
    if (used.length === 0 && !this.settings.useDefaults) return undefined;
    const candidates = used.length > 0 ? used : this.dialects;
    return (
      candidates.find(({ classes }) => classes.some((name) => name === className)) ??
      candidates.find(({ name }) => name === this.settings.assume) ??
      used[0]
    );
  }

  /** Finds an annotation's declaration. If several controllers share its prefix, `dialect` decides. */
  find(name: string, dialect?: Dialect): Row | undefined {
    if (this.rows.has(name)) return this.rows.get(name);
    const prefix = prefixOf(name);
    const owner = [dialect, ...this.dialects].find((one) => one?.prefixes.includes(prefix));
    return owner && this.rows.get(owner.prefixes[0] + name.slice(prefix.length));
  }

  /** Whether any emulated controller that uses this prefix treats the annotation as access control. */
  protectsElsewhere(name: string): boolean {
    return this.dialects.some((dialect) => this.find(name, dialect)?.content.security);
  }

  /** The controller that an annotation belongs to, if the library for that controller is disabled. */
  missingDialect(name: string): string | undefined {
    const reads = ({ prefixes }: Dialect): boolean => prefixes.includes(prefixOf(name));
    return this.dialects.some(reads) ? undefined : this.#known.find(reads)?.name;
  }

  under(prefix: string, short: string): Row | undefined {
    return this.#byPrefix.get(prefix)?.get(short);
  }

  followers(name: string): readonly Row[] {
    return this.#followers.get(name) ?? [];
  }

  /** The group of features that an annotation belongs to, such as `cors`; else its name without the prefix. */
  featureOf({ name, declared = name, spelling }: Pick<Outcome, 'name' | 'declared' | 'spelling'>): string {
    const row = this.rows.get(declared);
    const related = [row, this.rows.get(row?.needs[0] ?? '')].flatMap((one) =>
      one ? targetsOf(one.content) : [],
    );
    const [target] = [...Object.keys(spelling), ...related];
    const feature = row?.content.feature ?? this.rows.get(OWN_PREFIX + target)?.content.feature;
    return feature?.split('.')[1] ?? name.slice(prefixOf(name).length);
  }

  #add(row: Row): void {
    this.rows.set(row.name, row);
    for (const alias of row.content.aliases ?? []) this.rows.set(row.prefix + alias, row);
    if (row.needs.length === 0 && !this.settings.useDefaults) return;
    if (row.default === undefined && row.content.required !== true) return;
    for (const need of row.needs.length > 0 ? row.needs : [''])
      this.#followers.set(need, [...this.followers(need), row]);
  }

  #check(names: readonly string[]): void {
    const own = names
      .filter((name) => name.startsWith(OWN_PREFIX) && this.rows.get(name)!.content.feature)
      .map((name) => name.slice(OWN_PREFIX.length));
    for (const { name, content, needs, unless } of this.rows.values()) {
      const { feature, syntax } = content;
      const where = `annotations.${name}`;
      among(where, 'annotation', [...needs, ...unless], names);
      among(where, 'annotation of HAPTIC', targetsOf(content), own);
      among(where, 'syntax', syntax ? [syntax] : [], Object.keys(feature ? readers : syntaxes));
      if (feature !== undefined && !(FEATURE.test(feature) && name.startsWith(OWN_PREFIX))) {
        throw new Refused([
          {
            where,
            message: `"feature" is a field such as route.cors.origins, for names that begin with ${OWN_PREFIX}; others use "means"`,
          },
        ]);
      }
    }
    const { defaults, assume, required } = this.settings;
    const absent = required.find((name) => !this.dialects.some((dialect) => dialect.name === name));
    if (absent !== undefined) {
      throw new Refused([
        {
          where: 'libraryRefs',
          message: `the annotations of ${absent} need the libraries "annotations" and "annotations-${absent}"`,
        },
      ]);
    }
    among('settings.annotations.defaults', 'annotation', Object.keys(defaults), names);
    among(
      'settings.annotations.assume',
      'dialect',
      assume ? [assume] : [],
      this.dialects.map(({ name }) => name),
    );
    for (const { name, implies } of this.dialects) {
      among(
        `settings.annotations.dialects.${name}.implies`,
        'annotation of HAPTIC',
        Object.keys(implies),
        own,
      );
    }
  }
}

function among(where: string, what: string, names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  throw new Refused([{ where, message: `there is no ${what} "${unknown}"${didYouMean(unknown, known)}` }]);
}

function refusing(where: string, work: () => void): void {
  try {
    work();
  } catch (error) {
    throw new Refused([{ where, message: `its pattern or default is invalid: ${(error as Error).message}` }]);
  }
}
