import { OPERATION_NAMES, type Operation } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import { pathProblem, setProblems } from '../files/path-rules.ts';
import type { RunResult } from '../runtime/run-operations.ts';
import type { WantedSet } from './wanted-set.ts';
import { operationSchema, type ApplyFile, type ApplyRequest, type Op } from '../protocol/index.ts';

const KNOWN_KINDS: ReadonlySet<string> = new Set(['config', 'map', 'crt-list', 'certificate', 'ca', 'file']);
const KNOWN_MODES: ReadonlySet<string> = new Set(['auto', 'reload', 'revert_lkg']);
const KNOWN_OPS: ReadonlySet<string> = new Set(OPERATION_NAMES);

const FILE_FIELDS: ReadonlySet<string> = new Set(['map', 'path', 'list']);

/** A well-formed request with decoded contents. */
export interface Incoming {
  readonly request: ApplyRequest;
  /** File contents by digest. */
  readonly contents: ReadonlyMap<string, Uint8Array>;
  /** The chunks of the serialised render plan, which the agent stores for controllers, by digest. */
  readonly chunks: ReadonlyMap<string, Uint8Array>;
  readonly ops: readonly Operation[];
  readonly inPlaceOps: readonly Operation[];
  /** Names of the modes, operations and file kinds that this agent does not know. */
  readonly skew: readonly string[];
}

/** A request whose complete set of files is known. */
export interface CompleteIncoming extends Incoming {
  readonly set: WantedSet;
  /** The result of the runtime operations, if they already ran ahead of the files. */
  readonly operated: RunResult | undefined;
  /** True if runtime operations, of this or another apply, have changed the worker and their files are not written yet. */
  readonly isWorkerAhead: boolean;
}

/** Decodes the contents, or lists all structural problems of the message. */
export function readIncoming(request: ApplyRequest): Incoming | { readonly problems: readonly string[] } {
  if (request.mode === 'revert_lkg')
    return { request, contents: new Map(), chunks: new Map(), ops: [], inPlaceOps: [], skew: [] };
  const paths = request.files.map(({ path }) => path);
  const problems = setProblems(paths).map(({ index, message }) => `files.${index}.path: ${message}`);
  const contents = readContents(request.files, problems);
  const chunks = readChunks(request, problems);
  const ops = readOperations('ops', request.ops, problems);
  const inPlaceOps = readOperations('inPlaceOps', request.inPlaceOps, problems);
  return problems.length > 0
    ? { problems }
    : { request, contents, chunks, ops, inPlaceOps, skew: skewOf(request) };
}

/** Decodes the contents of the files, keyed by digest. */
function readContents(files: readonly ApplyFile[], problems: string[]): Map<string, Uint8Array> {
  const contents = new Map<string, Uint8Array>();
  const sent = files.flatMap((file, index) => sentContent(file, index));
  // Decode all files into one buffer: many small buffers would fragment the memory of a long-running process.
  const memory = Buffer.allocUnsafeSlow(sent.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const { place, field, text, encoding, length, digest: expected, size } of sent) {
    const bytes = memory.subarray(at, at + memory.write(text, at, length, encoding));
    at += length;
    const digest = sha256(bytes);
    if (digest !== expected) problems.push(`${place}.${field}: has digest ${digest}, expected ${expected}`);
    else if (length !== size) problems.push(`${place}.size: ${size}, but the content has ${length} bytes`);
    else contents.set(digest, bytes);
  }
  return contents;
}

function sentContent({ text, content, digest, size }: ApplyFile, index: number) {
  const [field, encoding] = text === undefined ? ['content', 'base64' as const] : ['text', 'utf8' as const];
  const sent = text ?? content;
  if (sent === undefined) return [];
  const length = Buffer.byteLength(sent, encoding);
  return [{ place: `files.${index}`, field, text: sent, encoding, length, digest, size }];
}

function readChunks({ plan }: ApplyRequest, problems: string[]): Map<string, Uint8Array> {
  const chunks = new Map<string, Uint8Array>();
  for (const [digest, content] of Object.entries(plan.data)) {
    const bytes = Buffer.from(content, 'base64');
    const actual = sha256(bytes);
    if (actual === digest) chunks.set(digest, bytes);
    else problems.push(`plan.data.${digest}: has digest ${actual}`);
  }
  return chunks;
}

/** Parses the operations that this agent knows. Invalid fields are added to `problems`. */
export function readOperations(field: string, given: readonly Op[], problems: string[]): Operation[] {
  const read: Operation[] = [];
  for (const [index, op] of given.entries()) {
    if (!KNOWN_OPS.has(op.op)) continue;
    const parsed = operationSchema.safeParse(op);
    if (parsed.success) {
      read.push(parsed.data);
      problems.push(...pathProblems(parsed.data).map((problem) => `${field}.${index}.${problem}`));
    } else {
      for (const { path, message } of parsed.error.issues)
        problems.push(`${[field, index, ...path].join('.')}: ${message}`);
    }
  }
  return read;
}

/** Checks the file paths in an operation by the same rules as the paths of uploaded files. */
function pathProblems(operation: Operation): string[] {
  return Object.entries(operation).flatMap(([field, path]) => {
    if (!FILE_FIELDS.has(field)) return [];
    const message = pathProblem(String(path));
    return message === undefined ? [] : [`${field}: ${JSON.stringify(path)} ${message}`];
  });
}

function skewOf(request: ApplyRequest): string[] {
  const names = [
    ...(KNOWN_MODES.has(request.mode) ? [] : [`mode ${request.mode}`]),
    ...[...request.ops, ...request.inPlaceOps]
      .filter(({ op }) => !KNOWN_OPS.has(op))
      .map(({ op }) => `op ${op}`),
    ...request.files.filter(({ kind }) => !KNOWN_KINDS.has(kind)).map(({ kind }) => `file kind ${kind}`),
  ];
  return [...new Set(names)].slice(0, 100);
}
