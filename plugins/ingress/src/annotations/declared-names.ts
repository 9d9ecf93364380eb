import type { KubeObject, MergedConfig, ObjectInterest, SecurityFields } from '@haptic/core/contract';
import { splitReference } from './context.ts';
import { AnnotationTables } from './tables.ts';
import { valueTypes } from './value-types.ts';

/** The annotations that name objects of one kind, and the objects that every Ingress names by default. */
const references = () => ({ annotations: new Set<string>(), defaults: new Set<string>() });
type References = ReturnType<typeof references>;

/**
 * Collects the names of annotations that refer to Secrets and ConfigMaps, which must be watched, and of those that control access. If a refused update
 * changes an access annotation, the quarantine does not serve the object's previous revision, since it may allow more.
 */
export class DeclaredNames {
  /** Names are never removed, because the previous configuration serves until the next one is accepted. */
  readonly #secrets = references();
  readonly #configMaps = references();
  readonly #protecting = new Set<string>();

  /**
   * Returns whether objects may name further Secrets or ConfigMaps.
   * @throws Refused for mistakes in declarations and settings
   */
  learn({ annotations, settings }: MergedConfig): boolean {
    const before = this.#size;
    const tables = new AnnotationTables(annotations, settings);
    for (const [name, row] of tables.rows) {
      const prefixes = tables.dialects.find(({ prefixes }) => prefixes[0] === row.prefix)?.prefixes ?? [
        row.prefix,
      ];
      const spellings = prefixes.map((prefix) => prefix + name.slice(row.prefix.length));
      if (row.content.security) for (const one of spellings) this.#protecting.add(one);
      const { type, syntax } = row.content;
      const isConfigMap = type === 'config-map-ref' || syntax === 'config-map-lines';
      if (type !== 'secret-ref' && !isConfigMap) continue;
      const kind = isConfigMap ? this.#configMaps : this.#secrets;
      for (const one of spellings) kind.annotations.add(one);
      if (row.default !== undefined) kind.defaults.add(row.default.text);
    }
    for (const name of tables.closingWhileOff()) this.#protecting.add(name);
    if (tables.settings.patternFiles !== '') this.#configMaps.defaults.add(tables.settings.patternFiles);
    return this.#size > before;
  }

  get #size(): number {
    return [this.#secrets, this.#configMaps].reduce(
      (sum, one) => sum + one.annotations.size + one.defaults.size,
      0,
    );
  }

  interests(): readonly ObjectInterest[] {
    return [
      {
        apiVersion: 'networking.k8s.io/v1',
        resources: 'ingresses',
        secrets: (object) => named(object, this.#secrets),
        configMaps: (object) => named(object, this.#configMaps),
      },
      {
        apiVersion: 'v1',
        resources: 'services',
        secrets: (object) => named(object, this.#secrets, []),
        configMaps: (object) => named(object, this.#configMaps, []),
      },
    ];
  }

  securityFields(): readonly SecurityFields[] {
    const fields = ({ metadata: { annotations = {} } }: KubeObject): object =>
      Object.fromEntries(Object.entries(annotations).filter(([name]) => this.#protecting.has(name)));
    return [
      { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', fields },
      { apiVersion: 'v1', kind: 'Service', fields },
    ];
  }
}

function named({ metadata }: KubeObject, kind: References, defaults: Iterable<string> = kind.defaults) {
  const { annotations = {}, namespace = '' } = metadata;
  const own = Object.keys(annotations)
    .filter((name) => kind.annotations.has(name))
    .map((name) => annotations[name]!.trim());
  return [...own, ...defaults]
    .filter(valueTypes['secret-ref']!.parse)
    .map((reference) => splitReference(reference, namespace));
}
