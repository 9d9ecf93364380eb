import {
  RETAINED_PROFILE,
  type Digest,
  rowsOf,
  type Rendered,
  type RenderPlan,
  type RetainedProfile,
  type Section,
  mainSections,
} from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import type { BuiltProfile } from './backend-section.ts';
import { factsOf } from './text-facts.ts';

/** Recently used `defaults` profiles with the time of their last use. */
export interface ProfileRetention {
  /** Sorted by name. The list stays the identical object while nothing changes. */
  readonly profiles: readonly RetainedProfile[];
  /** Milliseconds since the Unix epoch, by name. */
  readonly lastUse: ReadonlyMap<string, number>;
}

export const NOTHING_RETAINED: ProfileRetention = Object.freeze({ profiles: [], lastUse: new Map() });

const KEPT_MS = 24 * 60 * 60 * 1_000;
/** Maximum number of unused `defaults` profiles. The most recently used stay. */
const KEPT_UNUSED = 256;

/** Whether the section only lists the files of the kind `token-key`. Operations add and remove those, so it may change without a reload. */
export function followsFiles({ kind, name }: Section): boolean {
  return kind === 'core' && name === 'token keys';
}

/**
 * Digest of all `{% section %}` blocks. A profile may refer to their userlists, caches or error pages, so an unused profile stays in
 * haproxy.cfg only while this digest is unchanged.
 */
export function coreDigest(sections: readonly Section[]): Digest {
  return sha256(
    sections
      .filter((section) => section.kind === 'core' && !followsFiles(section))
      .map(({ digest }) => digest)
      .join('\n'),
  );
}

/** Which shared `defaults` sections (profiles) a plan uses. Cached, because computing it scans the whole plan. */
export interface ProfileUse {
  readonly core: Digest;
  /** Names of the `defaults` profiles that backends inherit from. */
  readonly used: Pick<ReadonlySet<string>, 'has'>;
}

const uses = new WeakMap<RenderPlan, ProfileUse>();

/** Caches a plan's profile usage, which the plan's builder already knows, to avoid scanning the plan later. */
export function noteProfileUse(plan: RenderPlan, use: ProfileUse): void {
  uses.set(plan, use);
}

export function profileUse(plan: RenderPlan): ProfileUse {
  return (
    uses.get(plan) ?? {
      core: coreDigest(plan.sections),
      used: new Set(rowsOf(plan, 'backends').map(([, { profile }]) => profile)),
    }
  );
}

type Text = Pick<RetainedProfile, 'text' | 'secret'>;

function readTexts(rendered: Rendered, wanted: ReadonlySet<string>): ReadonlyMap<string, Text> {
  const texts = new Map<string, Text>();
  if (wanted.size === 0) return texts;
  for (const { section, bytes } of mainSections(rendered)) {
    const { kind, name, secret = false } = section;
    if (kind === 'profile' && wanted.has(name))
      texts.set(name, { text: new TextDecoder().decode(bytes), secret });
  }
  return texts;
}

/** Selects used `defaults` profiles and the most recently used others, within the limits of age and number. */
function kept(
  lastUse: ReadonlyMap<string, number>,
  used: ReadonlySet<string>,
  now: number,
): ReadonlySet<string> {
  const unused = [...lastUse]
    .filter(([name, at]) => !used.has(name) && now - at < KEPT_MS)
    .sort(([a, atA], [b, atB]) => atB - atA || (a < b ? -1 : 1))
    .slice(0, KEPT_UNUSED);
  return new Set([...used, ...unused.map(([name]) => name)]);
}

/**
 * Updates the retained `defaults` profiles after a render is accepted. Unused profiles expire here and not during a render, so that the
 * result of a render depends only on its input, not on the clock.
 *
 * @param now Milliseconds since the epoch.
 */
export function retainProfiles(
  previous: ProfileRetention,
  rendered: Rendered,
  now: number,
): ProfileRetention {
  const { plan } = rendered;
  const inFile = Object.keys(plan.profiles);
  const { used, core } = profileUse(plan);
  const inUse = new Set(inFile.filter((name) => used.has(name)));
  const lastUse = new Map([...previous.lastUse, ...[...inUse].map((name) => [name, now] as const)]);
  const stays = kept(lastUse, inUse, now);
  for (const name of lastUse.keys()) if (!stays.has(name)) lastUse.delete(name);
  const known = new Map(previous.profiles.map((profile) => [profile.name, profile]));
  const isCurrent = (name: string): boolean => known.get(name)?.core === core || !inUse.has(name);
  if (stays.size === known.size && [...stays].every((name) => known.has(name) && isCurrent(name))) {
    return { profiles: previous.profiles, lastUse };
  }
  const texts = readTexts(rendered, new Set([...stays].filter((name) => !known.has(name))));
  const profiles = [...stays].sort().map((name): RetainedProfile => {
    const old = known.get(name);
    if (old !== undefined && isCurrent(name)) return old;
    const { text, secret } = old ?? texts.get(name)!;
    return Object.freeze({ name, base: plan.profiles[name]!.base, text, secret, core });
  });
  return { profiles: Object.freeze(profiles), lastUse };
}

/** Paths of files in a text, recognised by the folders of `filePath`. */
const PATHS = /(?<![\w.-])(?:maps|files|certs|crt-lists|ca)\/[A-Za-z0-9_./-]+/g;

/** The currently unused `defaults` sections that a render keeps in the file, to avoid later reloads. */
export interface Keeping {
  readonly retained: readonly RetainedProfile[];
  readonly isFile: (path: string) => boolean;
}

/**
 * Whether everything that the `defaults` profile refers to still exists. An unused profile must not make the
 * configuration invalid.
 */
function isIntact(
  { text, core }: RetainedProfile,
  current: Digest,
  isFile: (path: string) => boolean,
): boolean {
  return core === current && (text.match(PATHS) ?? []).every(isFile);
}

const built = new WeakMap<RetainedProfile, BuiltProfile>();

function builtFrom(profile: RetainedProfile): BuiltProfile {
  const known = built.get(profile);
  if (known !== undefined) return known;
  const { name, base, text, secret } = profile;
  const facts = factsOf(text);
  const section = Object.freeze({
    kind: 'profile' as const,
    name,
    ...facts,
    provenance: RETAINED_PROFILE,
    ...(secret && { secret }),
  });
  const fresh = { section, text, base };
  built.set(profile, fresh);
  return fresh;
}

export function keptProfiles({ retained, isFile }: Keeping, core: Digest): readonly BuiltProfile[] {
  return retained.filter((profile) => isIntact(profile, core, isFile)).map(builtFrom);
}
