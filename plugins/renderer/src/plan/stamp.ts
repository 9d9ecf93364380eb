import type { Digest, Provenance, Section } from '@haptic/core/contract';
import type { BuiltSection } from './backend-section.ts';

/** Environment variable with the digest of the loaded configuration. `show env` reads it from a worker. */
const STAMP_VARIABLE = 'HAPTIC_TEXT';

const provenance: Provenance = Object.freeze({
  snippet: 'stamp',
  source: 'core',
  line: 1,
  objects: Object.freeze([]),
});

/**
 * Builds the first section of haproxy.cfg, which sets an environment variable to `textId`, the digest of all other sections. Its length is
 * fixed and it does not count towards `textId`, so it can be written before validation.
 */
export function stampSection(textId: Digest): BuiltSection {
  const text = `global\n    setenv ${STAMP_VARIABLE} ${textId}\n`;
  const section: Section = Object.freeze({
    kind: 'stamp',
    name: 'stamp',
    digest: textId,
    length: text.length,
    provenance,
  });
  return { section, text };
}
