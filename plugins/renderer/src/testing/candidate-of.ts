import {
  MAIN_CONFIG,
  type Candidate,
  type FileEntry,
  type Fixtures,
  type JsonObject,
  type Rendered,
  type RenderPlan,
} from '@haptic/core/contract';
import { fixtureView } from '@haptic/core/fakes';
import { sha256 } from '@haptic/core/tools';
import { templateConfig } from './templates.ts';

export interface CandidateParts {
  /** Watched objects, by name of the watch. */
  readonly objects?: Fixtures;
  /** Texts of rendered files, by path. */
  readonly files?: Readonly<Record<string, string>>;
  readonly settings?: JsonObject;
}

/** Empty defaults for the watches of the shipped libraries, which a validator may read even if the test omits them. */
const NO_OBJECTS: Fixtures = { ingresses: [], ingressclasses: [], services: [], endpointslices: [] };

function renderedFiles(files: Readonly<Record<string, string>>): Rendered {
  const texts = new Map(
    Object.entries(files).map(([path, text]) => [path, new TextEncoder().encode(text)] as const),
  );
  const entries = [...texts]
    .map(([path, bytes]): FileEntry => ({
      path,
      kind: path === MAIN_CONFIG ? 'config' : 'file',
      digest: sha256(bytes),
      size: bytes.length,
      reloadOnChange: true,
    }))
    .toSorted((a, b) => (a.path < b.path ? -1 : 1));
  const read = (path: string): Uint8Array => {
    const bytes = texts.get(path);
    if (bytes === undefined) throw new Error(`the candidate has no file ${path}`);
    return bytes;
  };
  const nothing = { sections: [], profiles: {}, backends: {}, maps: {}, crtLists: {}, certificates: {} };
  const plan: RenderPlan = {
    schema: 1,
    id: '',
    releaseId: '',
    textId: '',
    ...nothing,
    caFiles: {},
    binds: [],
    files: entries,
    k8sResources: [],
    statuses: [],
    events: [],
  };
  return { plan, files: { entries, read }, locate: () => undefined };
}

/** Builds the input of a validator from the given objects and files. */
export function candidateOf({ objects = {}, files = {}, settings = {} }: CandidateParts = {}): Candidate {
  const fixtures = { ...NO_OBJECTS, ...objects };
  const config = templateConfig({ main: 'global\n', settings, fixtures });
  return Object.freeze({
    rendered: renderedFiles({ [MAIN_CONFIG]: '', ...files }),
    config,
    view: fixtureView(config.watchedResources, fixtures),
    fleet: {
      haproxyVersion: '3.4.1',
      paths: { base: '/etc/haproxy', workerSocket: '/run/haproxy/worker.sock' },
    },
  });
}
