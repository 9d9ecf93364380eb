import { mainSections, type Rendered, type RenderPlan } from '../contract/render-plan.ts';
import type { Json } from '../contract/object.ts';
import { isJsonObject } from '../contract/merge-json.ts';
import { MAIN_CONFIG } from '../contract/paths.ts';

const HIDDEN = '(secret)';

/** The lines of the main configuration, with secret sections hidden. */
function mainLines(rendered: Rendered): readonly string[] {
  const decoder = new TextDecoder();
  // Sections begin and end at line boundaries, so each can be split into lines and hidden on its own.
  return [...mainSections(rendered)].flatMap(({ section, bytes }, index, { length }) => {
    const lines = decoder.decode(bytes).split('\n');
    const own = index === length - 1 ? lines : lines.slice(0, -1);
    return section.secret === true ? own.map(() => HIDDEN) : own;
  });
}

/** The lines of a file for reports; undefined for a secret file. */
export function shownLines(rendered: Rendered, path: string): readonly string[] | undefined {
  const entry = rendered.files.entries.find((candidate) => candidate.path === path);
  if (entry === undefined || entry.secret === true || entry.kind === 'certificate') return undefined;
  if (path === MAIN_CONFIG && rendered.plan.sections.some(({ secret }) => secret === true))
    return mainLines(rendered);
  return new TextDecoder().decode(rendered.files.read(path)).split('\n');
}

/** Whether a plan must be hidden in reports: it holds the map entries and server options even of secret parts. */
export function isSecretPlan({ maps, sections }: RenderPlan): boolean {
  return Object.values(maps).some(({ secret }) => secret) || sections.some(({ secret }) => secret === true);
}

export function isSecretObject(value: Json): boolean {
  return isJsonObject(value) && value['kind'] === 'Secret';
}
