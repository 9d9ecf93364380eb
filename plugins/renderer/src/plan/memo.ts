import type { Bind, JsonObject, PlannedEvent } from '@haptic/core/contract';
import type { Body } from './backend-body.ts';
import type { BackendMemo, SharedProfile } from './backend-section.ts';
import type { BuiltCrtList } from './crt-list.ts';
import { NOTHING_DECLARED, type DeclaredFiles } from './declared-files.ts';
import { NO_FILES, type FilesDigest } from './digests.ts';
import { Distinct } from './distinct.ts';
import type { MainText } from './main-text.ts';
import type { BuiltMap } from './map-file.ts';
import { Recent } from './recent.ts';
import type { BuiltResources } from './resources.ts';
import type { LaidOut } from './sections.ts';

/**
 * Caches the last successful result of each step of plan assembly, so that the step rebuilds only what changed. The
 * cache never affects the outcome: an empty one gives the same plan or the same errors.
 */
export class PlanMemo implements BackendMemo {
  readonly bodies = new Recent<Body>();
  readonly profiles = new Recent<SharedProfile>();
  layout: LaidOut | undefined;
  main: MainText | undefined;
  files: DeclaredFiles = NOTHING_DECLARED;
  filesDigest: FilesDigest = NO_FILES;
  resources: BuiltResources | undefined;
  /** The built maps by name. */
  readonly maps = new Map<string, BuiltMap>();
  readonly crtLists = new Map<string, BuiltCrtList>();
  readonly binds = new Distinct<Bind>();
  readonly statuses = new Distinct<JsonObject>();
  readonly events = new Distinct<PlannedEvent>();

  /** Evicts unused cache entries. Called once per render. */
  turn(): void {
    this.bodies.turn();
    this.profiles.turn();
  }
}
