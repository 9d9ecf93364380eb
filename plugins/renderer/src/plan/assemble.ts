import {
  filePath,
  MAIN_CONFIG,
  type Digest,
  type FileEntry,
  type MergedConfig,
  type Rendered,
  type RenderInput,
  type RenderPlan,
} from '@haptic/core/contract';
import { canonicalJson, frozenRecord, sha256 } from '@haptic/core/tools';
import type { RenderOutput } from '../templates/output.ts';
import type { BuiltSection } from './backend-section.ts';
import { buildCrtLists } from './crt-list.ts';
import { fileSet, locator, sectionLocator } from './file-set.ts';
import { buildFiles, filePart, type FilePart } from './file-part.ts';
import { buildMaps, type BuiltMap } from './map-file.ts';
import type { PlanMemo } from './memo.ts';
import { withNamedDefaultsFirst } from './named-defaults.ts';
import { Problems } from './problems.ts';
import { buildResources, distinct } from './resources.ts';
import { layOut } from './sections.ts';
import { assignSpareBackends, SPARES_MAP } from './spare-backends.ts';
import { stampSection } from './stamp.ts';

function mainConfig(sections: readonly BuiltSection[], memo: PlanMemo): FilePart {
  const content = memo.mainConfig.of(sections);
  const file = { path: MAIN_CONFIG, kind: 'config', reloadOnChange: true, secret: false } as const;
  return filePart(file, content, { text: () => content.text, locate: sectionLocator(sections) });
}

function mapPart(name: string, map: BuiltMap): FilePart {
  const { secret } = map.content;
  const file = { path: filePath('map', name), kind: 'map', reloadOnChange: true, secret } as const;
  return filePart(file, map, {
    text: () => map.text,
    locate: (line) => map.written[line - 1]?.provenance,
  });
}

/** Identity of everything a pod receives. For the main configuration the digest without the stamp counts. */
export function planId(
  textId: Digest,
  entries: readonly FileEntry[],
  binds: RenderPlan['binds'],
  memo: PlanMemo,
): Digest {
  const files = memo.fileDigests.digest(entries.filter(({ path }) => path !== MAIN_CONFIG));
  return sha256([textId, files, canonicalJson(binds)].join('\n'));
}

function digestsOf(
  entries: readonly FileEntry[],
  kind: FileEntry['kind'],
): Readonly<Record<string, { readonly digest: Digest }>> {
  return frozenRecord(
    entries
      .filter((entry) => entry.kind === kind)
      .map(({ path, digest }) => [path, Object.freeze({ digest })]),
  );
}

/**
 * Returns a check whether a path belongs to a file of this render. The set is built on first use, because most renders never ask.
 */
function filesAmong(parts: readonly FilePart[], maps: Iterable<string>): (path: string) => boolean {
  let paths: Set<string> | undefined;
  return (path) => {
    paths ??= new Set([
      ...parts.map(({ entry }) => entry.path),
      ...[...maps].map((name) => filePath('map', name)),
    ]);
    return paths.has(path);
  };
}

/** State of earlier renders that influences the plan. */
export interface Carried extends Pick<RenderInput, 'retainedProfiles' | 'current' | 'dispatched'> {
  /** Number of spare backends for each profile, for HAProxy versions that cannot add backends at run time. */
  readonly spareBackends?: number;
}

/**
 * Builds the render plan and its files from the declarations of the templates.
 *
 * @param config Supplies the maps.
 * @throws Refused with all problems.
 */
export function assemble(
  output: RenderOutput,
  config: Pick<MergedConfig, 'maps'>,
  memo: PlanMemo,
  { retainedProfiles = [], current, dispatched = current, spareBackends = 0 }: Carried = {},
): Rendered {
  memo.turn();
  const problems = new Problems();
  const files = buildFiles(output, memo, problems);
  const crtLists = buildCrtLists(output, memo, problems);
  const isFile = filesAmong([...files, ...crtLists], Object.keys(config.maps));
  const laidOut = layOut(
    withNamedDefaultsFirst(output.pieces),
    { retained: retainedProfiles, isFile },
    memo,
    problems,
  );
  const { layout, entries: slotEntries } =
    spareBackends > 0 && Object.hasOwn(config.maps, SPARES_MAP) && problems.count === 0
      ? assignSpareBackends(laidOut, { count: spareBackends, current: dispatched })
      : { layout: laidOut.layout, entries: [] };
  const maps = buildMaps(config.maps, [...output.entries, ...slotEntries], memo, problems);
  const resources = buildResources(output.k8sResources, problems);
  problems.refuse();

  const textId = memo.sectionDigests.digest(layout.sections.map(({ section }) => section));
  const sections = [stampSection(textId), ...layout.sections];
  const parts = [
    mainConfig(sections, memo),
    ...[...maps].map(([name, map]) => mapPart(name, map)),
    ...files,
    ...crtLists,
  ].sort((a, b) => (a.entry.path < b.entry.path ? -1 : 1));
  const entries = Object.freeze(parts.map(({ entry }) => entry));
  const binds = Object.freeze(distinct(output.binds.map(({ address }) => ({ address }))));
  const id = planId(textId, entries, binds, memo);
  const moving = {
    k8sResources: resources.all,
    statuses: Object.freeze(distinct(output.statuses)),
    events: Object.freeze(distinct(output.events)),
  };
  const plan: RenderPlan = Object.freeze({
    schema: 1,
    id,
    releaseId: sha256(canonicalJson({ id, ...moving })),
    textId,
    sections: Object.freeze(sections.map(({ section }) => section)),
    profiles: layout.profiles,
    backends: layout.backends,
    maps: frozenRecord([...maps].map(([name, { file }]) => [filePath('map', name), file])),
    crtLists: frozenRecord(crtLists.map(({ entry, record }) => [entry.path, record])),
    certificates: digestsOf(entries, 'certificate'),
    caFiles: digestsOf(entries, 'ca'),
    binds,
    files: entries,
    ...moving,
  });
  const { requests } = output;
  return Object.freeze({
    plan,
    files: fileSet(parts),
    resources: resources.byTemplate,
    locate: locator(parts),
    ...(requests && { requests }),
  });
}
