import type { Json, JsonObject, KubeObject } from './object.ts';

/** A position in a YAML file. Line and column count from 1. */
export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** Explains a value that YAML reads in a surprising way, such as an unquoted `no`, which is false. */
  readonly note?: string;
}

/** A library or the config. `spec` is not parsed yet. */
export interface ConfigSource {
  readonly kind: 'library' | 'config';
  readonly name: string;
  readonly spec: unknown;
  /**
   * The position of a key or value of `spec` in its file. For a missing path it is the nearest existing parent. For a block
   * scalar it is the first line of the text, so that lines of a template count from there.
   */
  readonly locate?: (path: readonly (string | number)[], of?: 'key' | 'value') => Position | undefined;
  /** The source line with a caret below it, for error messages. */
  readonly excerpt?: (position: Position) => string;
  /** The shipped library that this one stands in for. A copy of it gets the entries that the original has gained. */
  readonly original?: ConfigSource;
}

/** Identifies the version of the Kubernetes object that holds the config. */
export interface ConfigVersion {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** `metadata.generation`: rises with every change of the spec. */
  readonly generation: number;
}

/** Sources in merge order: the libraries as in `libraryRefs`, then the config. */
export interface ConfigSet {
  readonly sources: readonly ConfigSource[];
  readonly version?: ConfigVersion;
}

/** The library or config that defines a snippet, file or map, and the position of its text there. */
export interface Origin {
  readonly kind: 'library' | 'config';
  readonly source: string;
  readonly position?: Position;
}

/** How a snippet, file or map may be overridden. */
export interface Replaceable {
  /** True if later releases of its library may change or remove the entry. */
  readonly internal?: boolean;
  /** The digests of an internal entry's texts in earlier releases. */
  readonly formerly?: readonly string[];
  /** The digest of the library's entry that this one replaces. */
  readonly replaces?: string;
}

/** A configuration entry whose text is a template, such as a snippet or a file. */
export interface TemplateContent extends Replaceable {
  readonly template: string;
  /** Optional watches, or `watch.field.path`. The entry is dropped if the cluster does not serve one of them. */
  readonly requires: readonly string[];
  readonly origin: Origin;
}

/** A file beside `haproxy.cfg`. Templates refer to it by `path('file', name)`. */
export interface FileContent extends TemplateContent {
  /** False if HAProxy needs no reload when only this file changes. */
  readonly reloadOnChange: boolean;
}

/** The match method of the map, as in HAProxy's converters `map_str`, `map_beg`, … */
export type MapMatch = 'str' | 'beg' | 'end' | 'sub' | 'dom' | 'dir' | 'reg' | 'ip';
/** A request is routed through a chain of maps: `host`, `path`, `list`, `leaf`. Values of one map are keys of the next. */
export type MapLayer = 'leaf' | 'list' | 'path' | 'host';

/** A declared map. Templates add the entries. */
export interface MapContent extends Replaceable {
  readonly match: MapMatch;
  readonly value: 'str' | 'int' | 'ip';
  /** Orders runtime updates: entries of `leaf` maps are added first and of `host` maps last, so that none refers to a missing entry. */
  readonly layer: MapLayer;
  /** If true, the entries are never published or shown; only the map's digest is. */
  readonly secret: boolean;
  readonly requires: readonly string[];
  readonly origin: Origin;
}

/** One watched resource of the merged configuration. Durations in milliseconds. */
export interface WatchContent {
  /** Accepted API versions. The first one that the API server serves is used. */
  readonly apiVersions: readonly string[];
  /** Plural resource name, e.g. `ingresses`. */
  readonly resources: string;
  readonly optional: boolean;
  /** Dotted paths, e.g. `metadata.labels.kubernetes\.io/service-name`. */
  readonly indexBy: readonly string[];
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  readonly namespaces: readonly string[];
  /** A label selector for the namespaces of the objects. */
  readonly namespaceSelector?: string;
  /** For ConfigMaps: a cluster is asked only for those that a watched object names. */
  readonly onlyNamed?: boolean;
  readonly ignoreFields: readonly string[];
  readonly admission: boolean;
  readonly debounce: number;
}

/** The controller's own settings: `spec.controller` of the HAProxyTemplateConfig. */
export interface ControllerSettings {
  readonly logging: { readonly level: string };
  /** Milliseconds to wait for more changes. The first change is rendered at once. */
  readonly debounce: number;
  /** Milliseconds. */
  readonly renderTimeout: number;
  /** Tests of libraries that are not run. The log and the report name them. */
  readonly skipTests: readonly string[];
  readonly budgets: JsonObject;
}

/** An entry of the config that replaces a library's entry of the same name. Logged when the config is accepted. */
export interface Override {
  readonly kind: string;
  readonly name: string;
  /** The library whose content is replaced. */
  readonly of: string;
  /** Name of the config that supplies the replacement. */
  readonly by: string;
  /** The snippets, files and maps that the library's text uses, and the replacement does not. */
  readonly lacks?: readonly string[];
}

/** An entry of a library that has another name, because an operator has used its name for an entry of their own. */
export interface YieldedName {
  readonly kind: string;
  readonly name: string;
  /** The library. */
  readonly of: string;
  /** The library or config that keeps the name. */
  readonly to: string;
  readonly renamed: string;
  /** What an override names in `replaces`, if the entry is internal. */
  readonly digest?: string;
}

/** Texts by the name of a snippet or file. If an override lacks its text, a failure is only a note. */
export type Needs = Readonly<Record<string, string>>;

/** Kubernetes objects of a validation test, by watch. */
export type Fixtures = Readonly<Record<string, readonly KubeObject[]>>;

/** An assertion of a validation test. The schema checks type and target when the configuration loads. */
export type Assertion = { readonly description?: string; readonly needs?: Needs } & (
  | { readonly type: 'contains' | 'not_contains'; readonly target: string; readonly pattern: string }
  | { readonly type: 'equals'; readonly target: string; readonly expected: string }
  | {
      readonly type: 'match_count';
      readonly target: string;
      readonly pattern: string;
      readonly expected: number;
    }
  | { readonly type: 'match_order'; readonly target: string; readonly patterns: readonly string[] }
  | {
      readonly type: 'jsonpath';
      readonly target: string;
      readonly path: string;
      /** The expected value. Any value if absent. */
      readonly expected?: Json;
    }
  | { readonly type: 'haproxy_valid' | 'deterministic' }
  | { readonly type: 'routes'; readonly request: RouteRequest; readonly expect: RouteExpectation }
  | { readonly type: 'rendering_error'; readonly pattern?: string }
);

/** A request to a HAProxy that runs the rendered files. */
export interface RouteRequest {
  /** The Host header. Not sent if absent. */
  readonly host?: string;
  /** With its query, as sent. */
  readonly path: string;
  readonly method: string;
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  /** Sends the request over TLS. The server name is the host unless `sni` is given. */
  readonly tls?: true | { readonly sni?: string };
  /** The `{% bind %}` address to connect to. By default the usual one for plain or TLS requests. */
  readonly bind?: string;
}

/** The expected answer. All given fields must match. */
export interface RouteExpectation {
  readonly backend?: string;
  /** The Location header of a redirect. */
  readonly redirect?: string;
  readonly status?: number;
  /** Whether the answer comes from a server. */
  readonly served?: boolean;
  /** The path and query that the server gets. */
  readonly forwarded?: string;
  /** Headers of the answer. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** A server of the previous render, which a validation test supplies to templates as `current.servers`. */
export interface CurrentServer {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly weight?: number;
  readonly state: 'ready' | 'drain' | 'maint';
}

/** The content of a URL that templates fetch. */
export interface HttpResource {
  readonly url: string;
  readonly content: string;
}

/** One of `validationTests`: fixtures to render, and assertions about the result. */
export interface ValidationTest {
  readonly description?: string;
  readonly fixtures: Fixtures;
  readonly httpResources: readonly HttpResource[];
  /** Merged over the settings of the configuration. */
  readonly settings: JsonObject;
  readonly requires: readonly string[];
  /** `current.servers` in templates: servers by backend. */
  readonly currentServers?: Readonly<Record<string, readonly CurrentServer[]>>;
  /** `current.files` in templates: digests by path. */
  readonly currentFiles?: Readonly<Record<string, string>>;
  /** Skips the test with an older HAProxy. `3.2` or `3.2.1`. */
  readonly minHAProxyVersion?: string;
  /** The test is skipped if `controller.skipTests` names this one. */
  readonly buildsOn?: string;
  /** What all its assertions need. */
  readonly needs?: Needs;
  readonly assertions: readonly Assertion[];
  readonly origin: Origin;
}

/** Reserved name in `validationTests`. That entry has no assertions; its fixtures and settings apply to every test. */
export const GLOBAL_TEST = '_global';

/** Reason of the event for an invalid or unsupported annotation. Admission denies an object that would get it. */
export const ANNOTATION_INVALID = 'AnnotationInvalid';

/** A declared annotation of Kubernetes objects. */
export interface AnnotationContent {
  readonly type: string;
  readonly enum?: readonly string[];
  readonly min?: number;
  readonly max?: number;
  readonly default?: Json;
  /** Kinds on which the annotation is allowed, such as `ingress`. */
  readonly appliesTo: readonly string[];
  /** If true, routes answer 503 as long as the value is invalid. */
  readonly security: boolean;
  readonly doc: string;
  // For a value that is a list: how its items are separated. docs/reference/configuration.md describes this field and the following ones.
  readonly list?: 'commas' | 'blanks' | 'lines';
  readonly pattern?: string;
  readonly accepts?: string;
  readonly aliases?: readonly string[];
  readonly needs?: readonly string[];
  readonly unless?: readonly string[];
  readonly required?: boolean;
  readonly feature?: string;
  readonly means?: Readonly<Record<string, string>>;
  readonly values?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly syntax?: string;
  readonly differs?: string;
  readonly unneeded?: string;
  readonly unsupported?: string;
  readonly removed?: boolean;
  readonly invalidThere?: 'default' | 'ingress-ignored' | 'route-503' | 'auth-off';
  readonly requires: readonly string[];
  readonly origin: Origin;
}

/** One source of a merged configuration. */
export interface MergedSource {
  readonly kind: ConfigSource['kind'];
  readonly name: string;
  /** The fixtures that this library or config contributes to `_global`, which all validation tests share. */
  readonly sharedFixtures: Fixtures;
}

/** The merged configuration, with defaults and deep-frozen. */
export interface MergedConfig {
  readonly haproxyConfig: TemplateContent;
  readonly templateSnippets: Readonly<Record<string, TemplateContent>>;
  readonly maps: Readonly<Record<string, MapContent>>;
  readonly files: Readonly<Record<string, FileContent>>;
  readonly sslCertificates: Readonly<Record<string, TemplateContent>>;
  readonly k8sResources: Readonly<Record<string, TemplateContent>>;
  readonly annotations: Readonly<Record<string, AnnotationContent>>;
  readonly validationTests: Readonly<Record<string, ValidationTest>>;
  readonly watchedResources: Readonly<Record<string, WatchContent>>;
  readonly settings: JsonObject;
  readonly controller: ControllerSettings;
  /** Keys of the config that plugins own (`definePlugin({config})`), parsed by their schemas. */
  readonly owned: Readonly<Record<string, unknown>>;
  readonly overrides: readonly Override[];
  /** Absent if there are none. */
  readonly yielded?: readonly YieldedName[];
  /** The libraries and the config that were merged, in merge order. */
  readonly sources: readonly MergedSource[];
  /** True for a library's test that renders without the snippets and files of later sources. Such a render is never deployed. */
  readonly isPartial?: true;
  /** SHA-256 of the content, independent of the order of keys. */
  readonly digest: string;
}
