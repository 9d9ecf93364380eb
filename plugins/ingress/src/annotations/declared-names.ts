import type { KubeObject, MergedConfig, ObjectInterest, SecurityFields } from '@haptic/core/contract';
import { splitReference } from './context.ts';
import { AnnotationTables } from './tables.ts';
import { valueTypes } from './value-types.ts';

/**
 * Collects the names of annotations that refer to Secrets, which must be watched, and of those that control access. If a refused update
 * changes an access annotation, the quarantine does not serve the object's previous revision, since it may allow more.
 */
export class DeclaredNames {
  /** Names are never removed, because the previous configuration serves until the next one is accepted. */
  readonly #ofSecrets = new Set<string>();
  readonly #protecting = new Set<string>();
  readonly #defaults = new Set<string>();

  /** @throws Refused for mistakes in declarations and settings */
  learn({ annotations, settings }: MergedConfig): void {
    const tables = new AnnotationTables(annotations, settings);
    for (const [name, row] of tables.rows) {
      const prefixes = tables.dialects.find(({ prefixes }) => prefixes[0] === row.prefix)?.prefixes ?? [
        row.prefix,
      ];
      const spellings = prefixes.map((prefix) => prefix + name.slice(row.prefix.length));
      if (row.content.security) for (const one of spellings) this.#protecting.add(one);
      if (row.content.type !== 'secret-ref') continue;
      for (const one of spellings) this.#ofSecrets.add(one);
      if (row.default !== undefined) this.#defaults.add(row.default.text);
    }
  }

  interests(): readonly ObjectInterest[] {
    return [
      {
        apiVersion: 'networking.k8s.io/v1',
        resources: 'ingresses',
        secrets: (object) => this.#of(object, this.#defaults),
      },
      { apiVersion: 'v1', resources: 'services', secrets: (object) => this.#of(object, []) },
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

  #of({ metadata: { annotations = {}, namespace = '' } }: KubeObject, defaults: Iterable<string>) {
    const named = Object.keys(annotations)
      .filter((name) => this.#ofSecrets.has(name))
      .map((name) => annotations[name]!.trim());
    return [...named, ...defaults]
      .filter(valueTypes['secret-ref']!.parse)
      .map((reference) => splitReference(reference, namespace));
  }
}
