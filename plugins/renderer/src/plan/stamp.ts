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
 * Builds the first section of haproxy.cfg, of fixed length, which sets an environment variable to `textId`. That digest covers only the
 * other sections, so this one can be written during the render, and validation sees the same file that pods load.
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
