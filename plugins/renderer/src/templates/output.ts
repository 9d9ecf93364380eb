import type { ContentRequest, JsonObject, PlannedEvent, Provenance, Server } from '@haptic/core/contract';

/**
 * The result of running the templates: all declared sections, map entries, files and so on, neither hashed nor sorted. `assemble`
 * builds the files and the plan from it. Cached `{% memo %}` blocks yield the same objects as in the previous render.
 */
export interface RenderOutput {
  readonly pieces: readonly Piece[];
  readonly entries: readonly EntryDeclaration[];
  readonly files: readonly FileDeclaration[];
  readonly certificates: readonly CertificateDeclaration[];
  readonly crtLines: readonly CrtLineDeclaration[];
  readonly binds: readonly { readonly address: string; readonly provenance: Provenance }[];
  readonly k8sResources: readonly {
    readonly name: string;
    readonly text: string;
    readonly provenance: Provenance;
  }[];
  readonly statuses: readonly JsonObject[];
  readonly events: readonly PlannedEvent[];
  /** The URLs that the templates asked to fetch; absent if there are none. */
  readonly requests?: readonly ContentRequest[];
}

/** One piece of haproxy.cfg, in order of declaration. */
export type Piece = SectionPiece | BackendPiece | ProfilesPiece;

/** `{% section "name" %}`: text as it will stand in the file, with a final newline. */
export interface SectionPiece {
  readonly kind: 'section';
  readonly name: string;
  readonly text: string;
  readonly secret: boolean;
  readonly provenance: Provenance;
}

/**
 * `{% backend {name, from, mode?, servers?, objects?, secret?} %}`. The body holds directives only; the assembly shares
 * equal bodies as a `defaults` profile and writes the server lines itself.
 */
export interface BackendPiece {
  readonly kind: 'backend';
  readonly name: string;
  /** The `defaults` section that the backend inherits from, directly or through a generated `defaults` section that it shares. */
  readonly from: string;
  readonly mode: 'http' | 'tcp';
  readonly servers: readonly Server[];
  readonly body: string;
  readonly secret: boolean;
  readonly provenance: Provenance;
}

/** `{% profiles %}`: marks the place in haproxy.cfg for the generated `defaults` sections that backends share. */
export interface ProfilesPiece {
  readonly kind: 'profiles';
  readonly provenance: Provenance;
}

/** `{% entry "map", key, value %}`; `map` is the name in the configuration's `maps`. */
export interface EntryDeclaration {
  readonly map: string;
  readonly key: string;
  readonly value: string;
  readonly provenance: Provenance;
}

/** A configured file, or `files.put(kind, name, text)`. `name` is without folder; see `filePath`. */
export interface FileDeclaration {
  readonly kind: 'file' | 'ca' | 'ticket-keys' | 'token-key';
  readonly name: string;
  readonly text: string;
  readonly reloadOnChange: boolean;
  readonly secret: boolean;
  readonly provenance: Provenance;
}

/** `{% cert name, secret %}` or a configured certificate: PEM text. */
export interface CertificateDeclaration {
  readonly name: string;
  readonly pem: string;
  readonly provenance: Provenance;
}

/** `{% crt list, cert, options, sni %}` */
export interface CrtLineDeclaration {
  readonly list: string;
  readonly certificate: string;
  readonly options: string;
  readonly sni: readonly string[];
  readonly provenance: Provenance;
}
