import {
  filePath,
  MAIN_CONFIG,
  type MergedConfig,
  type Provenance,
  type Rendered,
  type RenderInput,
} from '@haptic/core/contract';
import { frozenRecord } from '@haptic/core/tools';
import { concatenated } from '@haptic/collections';
import { listOf } from './lazy-arrays.ts';
import type { RenderOutput } from '../templates/output.ts';
import { entriesByMap, linesByCrtList } from '../templates/runtime/declared.ts';
import { buildCrtLists, crtListPart } from './crt-list.ts';
import { buildFiles, withProvenance, type DeclaredFiles } from './declared-files.ts';
import { filesDigest, idsOf } from './digests.ts';
import { byPath, fileSet, type Contents, type FilePart } from './file-set.ts';
import { mainText, type MainText } from './main-text.ts';
import { buildMaps, mapPart } from './map-file.ts';
import type { PlanMemo } from './memo.ts';
import { planOf } from './plan-of.ts';
import { Problems } from './problems.ts';
import { profileRecords } from './profiles.ts';
import { buildResources } from './resources.ts';
import { noteProfileUse } from './retained-profiles.ts';
import { sectionLocator } from './section-locator.ts';
import { layOut } from './sections.ts';
import { assignSpareBackends, SPARES_MAP } from './spare-backends.ts';
import { encoded } from './text-facts.ts';

/** Defined outside `assemble`, like `locator`: a closure created in there would keep the render cache and earlier plans in memory. */

function reader(parts: readonly FilePart[], declared: DeclaredFiles): Contents['piecesOf'] {
  return (path) => {
    const file = declared.byPath.get(path);
    return file ? [encoded(file.text)] : parts.find(({ entry }) => entry.path === path)?.pieces();
  };
}

function locator(main: MainText, parts: readonly FilePart[], declared: DeclaredFiles): Rendered['locate'] {
  const inMain = sectionLocator(main);
  let firsts: ReadonlyMap<string, Provenance> | undefined;
  return (path, line) => {
    if (path === MAIN_CONFIG) return inMain(line);
    if (!declared.byPath.has(path)) return parts.find(({ entry }) => entry.path === path)?.locate(line);
    firsts ??= new Map(
      withProvenance(declared)
        .toReversed()
        .map(({ entry, provenance }) => [entry.path, provenance]),
    );
    return firsts.get(path);
  };
}

/** State carried over from earlier renders that influences the plan. */
export interface Carried extends Pick<
  RenderInput,
  'retainedProfiles' | 'current' | 'dispatched' | 'assignsSpares'
> {
  /** Number of spare backends for each `defaults` profile, for HAProxy versions that cannot add backends at run time. */
  readonly spareBackends?: number;
}

/** Builds the parts of a plan, such as files and crt-lists, from the templates' output. @throws Refused with all problems found in it. */
function buildParts(
  output: RenderOutput,
  config: Pick<MergedConfig, 'maps'>,
  memo: PlanMemo,
  { retainedProfiles = [], current, dispatched = current, spareBackends = 0, assignsSpares = true }: Carried,
) {
  const problems = new Problems();
  const declared = buildFiles(output, memo, problems);
  const crtLists = buildCrtLists(linesByCrtList(output), declared, memo, problems);
  const isFile = (path: string): boolean =>
    declared.byPath.has(path) ||
    crtLists.some(({ entry }) => entry.path === path) ||
    Object.keys(config.maps).some((name) => filePath('map', name) === path);
  const laidOut = layOut(listOf(output, 'pieces'), { retained: retainedProfiles, isFile }, memo, problems);
  const hasSpares = spareBackends > 0 && Object.hasOwn(config.maps, SPARES_MAP) && problems.count === 0;
  const spares = hasSpares
    ? assignSpareBackends(laidOut, { count: spareBackends, current: assignsSpares ? dispatched : undefined })
    : undefined;
  const entries = entriesByMap(output);
  if (spares) entries.set(SPARES_MAP, concatenated([entries.get(SPARES_MAP) ?? [], spares.entries]));
  const maps = [...buildMaps(config.maps, entries, memo, problems).values()];
  const resources = buildResources(output.k8sResources, memo, problems);
  problems.refuse();
  const { profiles, users, frame } = laidOut;
  const use = { core: frame.digest, used: spares ? profiles : users };
  return { declared, crtLists, layout: spares?.layout ?? laidOut, profiles, use, maps, resources };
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
  carried: Carried = {},
): Rendered {
  memo.turn();
  const { declared, crtLists, layout, profiles, use, maps, resources } = buildParts(
    output,
    config,
    memo,
    carried,
  );
  const main = (memo.main = mainText(layout.sections, memo.main));
  const parts = [...maps.map(mapPart), ...crtLists.map(crtListPart)];
  const others = byPath(declared.entries).with({ removed: [], added: parts.map(({ entry }) => entry) });
  memo.filesDigest = filesDigest(others.list, memo.filesDigest);
  const files = fileSet(others.list, { main, piecesOf: reader(parts, declared) });
  const lists = {
    binds: memo.binds.of(output.binds.map(({ address }) => ({ address }))),
    k8sResources: resources.all,
    statuses: memo.statuses.of(output.statuses),
    events: memo.events.of(output.events),
  };
  const plan = planOf(
    {
      schema: 1,
      ...idsOf(main.textId, memo.filesDigest, lists),
      profiles: profileRecords(profiles),
      maps: frozenRecord(maps.map(({ entry, file }) => [entry.path, file])),
      crtLists: frozenRecord(crtLists.map(({ entry, record }) => [entry.path, record])),
      files: files.entries,
      ...lists,
    },
    {
      sections: main.sections,
      backends: layout.rows,
      certificates: declared.certificateRows.list,
      caFiles: declared.caRows.list,
    },
  );
  noteProfileUse(plan, use);
  const { requests } = output;
  return Object.freeze({
    plan,
    files,
    resources: resources.byTemplate,
    locate: locator(main, parts, declared),
    ...(requests && { requests }),
  });
}
