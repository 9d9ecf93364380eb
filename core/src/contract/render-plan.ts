import { MAIN_CONFIG } from './paths.ts';
import type { MapLayer, MapMatch } from './config.ts';
import type { ContentRequest } from './contents.ts';
import type { JsonObject, ObjectRef } from './object.ts';
import type { CrtListLine } from './operation.ts';

/** Lower-case hex SHA-256. */
export type Digest = string;

/** The origin of rendered text: a snippet and the Kubernetes objects that it was rendered from. */
export interface Provenance {
  readonly snippet: string;
  /** Library or config with the snippet. */
  readonly source: string;
  /** Line of the tag in the snippet, from 1. */
  readonly line: number;
  readonly objects: readonly ObjectRef[];
}

/** A section of haproxy.cfg. Kind `core` is written by a template; kind `stamp` holds a digest of all other sections. */
export interface Section {
  readonly kind: 'core' | 'profile' | 'backend' | 'stamp';
  readonly name: string;
  /** Digest of the text. */
  readonly digest: Digest;
  /** Bytes. */
  readonly length: number;
  readonly provenance: Provenance;
  readonly secret?: boolean;
}

/** A `defaults` section that all backends with equal directives share. */
export interface Profile {
  readonly digest: Digest;
  /** Name of the parent `defaults` section. */
  readonly base: string;
}

export interface Server {
  /** The name of the pod, or `<ip>-<port>`. */
  readonly name: string;
  /** Literal IP address. */
  readonly address: string;
  readonly port: number;
  readonly weight?: number;
  readonly state: 'ready' | 'drain' | 'maint';
  /** All other keywords of the server line, one word each, as `add server` needs them. */
  readonly keywords: readonly string[];
  readonly guid: string;
}

/** A backend for the comparison of plans. It separates what a running worker can change from what needs a reload. */
export interface Backend {
  readonly profile: string;
  readonly mode: 'http' | 'tcp';
  readonly guid: string;
  /** `dynamic`: every part of the backend can be changed at run time. */
  readonly shape: 'dynamic' | 'static';
  readonly shapeReason?: string;
  /** For a backend of shape `static`: the digest of its text without the servers, which may still change at run time. */
  readonly directives?: Digest;
  /** Why the servers change only by a reload; undefined if they change at run time. */
  readonly serversReason?: string;
  /** Set on a pre-declared backend that a new backend can take over without a reload: the name of that new backend, or '' while free. */
  readonly spareFor?: string;
  /** Sorted by name in code units. */
  readonly servers: readonly Server[];
  readonly digest: Digest;
}

export interface MapFile {
  readonly match: MapMatch;
  readonly layer: MapLayer;
  readonly secret: boolean;
  /** Sorted by key where order does not matter (`str`, `beg`, `ip`); in order of declaration elsewhere. */
  readonly entries: readonly (readonly [key: string, value: string])[];
  readonly digest: Digest;
}

/** A list of certificates that a bind line names. */
export interface CrtList {
  /** In the order of the file: the first certificate is the default one, and of equal filters the first counts. */
  readonly lines: readonly CrtListLine[];
  readonly digest: Digest;
}

/** Where HAProxy listens. */
export interface Bind {
  /** As written in the bind line: `127.0.0.1:8080`, `:80`, `[::]:443`. */
  readonly address: string;
}

export type FileKind = 'config' | 'map' | 'crt-list' | 'certificate' | 'ca' | 'file';

/** One file of the set that a pod gets; `path` is relative to the base directory. */
export interface FileEntry {
  readonly path: string;
  readonly kind: FileKind;
  readonly digest: Digest;
  /** Bytes. */
  readonly size: number;
  readonly reloadOnChange: boolean;
  readonly secret?: boolean;
}

/** An Event that a template asked for (`warn`). */
export interface PlannedEvent {
  readonly object: ObjectRef;
  readonly reason: string;
  readonly message: string;
}

/**
 * Everything that a render declares, as canonical JSON that does not depend on the order in which objects arrived. The contents
 * of the files are in `Rendered`.
 */
export interface RenderPlan {
  readonly schema: 1;
  /** Merkle root of everything that a pod gets, except the `stamp` section. Identifies the plan to validators and agents. */
  readonly id: Digest;
  /** Digest of the plan's `id` and of the Kubernetes resources, statuses and Events that are written when it is deployed. */
  readonly releaseId: Digest;
  /** Digest of haproxy.cfg without its `stamp` section. That section embeds it, so a worker can report what it loaded. */
  readonly textId: Digest;
  readonly sections: readonly Section[];
  readonly profiles: Readonly<Record<string, Profile>>;
  readonly backends: Readonly<Record<string, Backend>>;
  readonly maps: Readonly<Record<string, MapFile>>;
  readonly crtLists: Readonly<Record<string, CrtList>>;
  readonly certificates: Readonly<Record<string, { readonly digest: Digest }>>;
  readonly caFiles: Readonly<Record<string, { readonly digest: Digest }>>;
  readonly binds: readonly Bind[];
  /** Sorted by path. */
  readonly files: readonly FileEntry[];
  readonly k8sResources: readonly JsonObject[];
  readonly statuses: readonly JsonObject[];
  readonly events: readonly PlannedEvent[];
}

/** The complete, immutable set of rendered files that is validated and sent to pods. */
export interface FileSet {
  /** Sorted. */
  readonly entries: readonly FileEntry[];
  /** @throws Bug for a path that is not in the set. The caller must not change the bytes. */
  read(path: string): Uint8Array;
  /** A file's bytes in chunks. Successive renders mostly share the objects of unchanged chunks. */
  pieces?(path: string): readonly Uint8Array[];
}

/** A plan with the contents of its files. `locate` finds the template and the objects that a line comes from. */
export interface Rendered {
  readonly plan: RenderPlan;
  readonly files: FileSet;
  /** The URLs that the templates asked to fetch; absent if there are none. */
  readonly requests?: readonly ContentRequest[];
  /** The objects of `plan.k8sResources` by the template that declared them; absent if there are none. */
  readonly resources?: ReadonlyMap<string, readonly JsonObject[]>;
  /** The provenance of a line (from 1) of a rendered file; undefined for text that no template declares. */
  locate(path: string, line: number): Provenance | undefined;
}

/** A section of the main configuration with its part of the text. */
export interface SectionBytes {
  readonly section: Section;
  readonly bytes: Uint8Array;
}

/** The sections of the main configuration. They follow each other without gaps. */
export function* mainSections({ plan, files }: Pick<Rendered, 'plan' | 'files'>): Generator<SectionBytes> {
  const text = files.read(MAIN_CONFIG);
  let at = 0;
  for (const section of plan.sections) {
    yield { section, bytes: text.subarray(at, at + section.length) };
    at += section.length;
  }
}
