import { acceptedForms, OWN_PREFIX, targetsOf, type AnnotationTables, type Row } from '@haptic/ingress';

/** The description of one declared annotation. */
export interface AnnotationEntry {
  readonly name: string;
  readonly prefix: string;
  readonly aliases: readonly string[];
  readonly doc: string;
  readonly accepts: string;
  readonly default: string | undefined;
  readonly appliesTo: readonly string[];
  /** Sentences on the annotation's requirements, its differences from the original controller, and the effect of an invalid value. */
  readonly notes: readonly string[];
  readonly class: 'exact' | 'differs' | 'unneeded' | 'unsupported';
  readonly security: boolean;
  readonly means: readonly string[];
}

/** One entry for each declared annotation. */
export function annotationEntries({ rows }: AnnotationTables): readonly AnnotationEntry[] {
  return [...new Set(rows.values())].map((row) => {
    const { aliases = [], doc, appliesTo, security, differs, unneeded, unsupported, values } = row.content;
    const isPartial = differs ?? (values && unsupported);
    return {
      name: row.name,
      prefix: row.prefix,
      aliases,
      doc,
      accepts: acceptedForms(row.content),
      default: row.default?.text,
      appliesTo,
      notes: notesOf(row),
      class: isPartial ? 'differs' : unsupported ? 'unsupported' : unneeded ? 'unneeded' : 'exact',
      security,
      means: targetsOf(row.content).map((name) => OWN_PREFIX + name),
    };
  });
}

function notesOf({
  content: { needs, unless, differs, unneeded, unsupported, values, security },
}: Row): readonly string[] {
  const which = values ? `Values other than ${Object.keys(values).join(', ')} are not` : 'Not';
  return [
    needs && `Needs ${needs.join(' or ')}.`,
    unless && `Yields to ${unless.join(' and ')}.`,
    differs && `Differs: ${differs}`,
    unneeded && `Not needed: ${unneeded}`,
    unsupported && `${which} supported: ${unsupported}.`,
    security && (unsupported ? 'The routes then answer 503.' : 'A mistake closes the routes.'),
  ].filter((note) => typeof note === 'string');
}
