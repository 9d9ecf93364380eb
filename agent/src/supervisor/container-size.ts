import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';

/** What the container of HAProxy may use. HAProxy itself reads no cgroup, and would size itself by the node. */
export interface Container {
  readonly usableCpus: number;
  readonly cpuLimit: number | undefined;
  /** Known only in a pod. */
  readonly cpuRequest: number | undefined;
  /** Bytes. */
  readonly memoryLimit: number | undefined;
  /** The hard limit of open files. */
  readonly descriptors: number;
}

/** Undefined or 0 leaves the choice to HAProxy. */
export interface Size {
  readonly threads?: number | undefined;
  readonly connections?: number | undefined;
}

/** For a pod without limits, which shares a node of any size. */
const WITHOUT_LIMIT = { threads: 8, connections: 100_000 };
/** More threads need `thread-groups` on HAProxy 3.0. */
const MOST_THREADS = 64;
/** A busy connection has two buffers and the state of TLS, about 96 KiB. A quarter of the memory stays for the configuration. */
const BYTES_PER_CONNECTION = 128 * 1024;
/** Descriptors for listeners and health checks. */
const OTHER_DESCRIPTORS = 10_000;

export function sizeFor({ usableCpus, cpuLimit, cpuRequest, memoryLimit, descriptors }: Container): Size {
  const isPod = cpuRequest !== undefined;
  const cpus = cpuLimit ?? (isPod ? Math.max(cpuRequest, WITHOUT_LIMIT.threads) : undefined);
  const byMemory = memoryLimit && Math.floor(memoryLimit / BYTES_PER_CONNECTION);
  const connections = byMemory ?? (isPod ? WITHOUT_LIMIT.connections : undefined);
  // HAProxy does not start with more connections than it has descriptors for. Its own choice is then about as small.
  const fits = connections && 2 * connections + Math.max(connections, OTHER_DESCRIPTORS) <= descriptors;
  return {
    threads: cpus && Math.min(Math.ceil(cpus), usableCpus, MOST_THREADS),
    connections: fits ? connections : undefined,
  };
}

/** The container of this process. */
export function readContainer(cpuRequest: number | undefined): Container {
  const memory = process.constrainedMemory();
  return {
    usableCpus: availableParallelism(),
    cpuLimit: readCpuLimit('/sys/fs/cgroup'),
    cpuRequest,
    memoryLimit: memory > 0 && memory < Number.MAX_SAFE_INTEGER ? memory : undefined,
    descriptors: Number(/^Max open files +\S+ +(\d+)/m.exec(textOf('/proc/self/limits'))?.[1] ?? 0),
  };
}

/** The quota in CPUs, from cgroups of version 2 or 1. */
export function readCpuLimit(cgroups: string): number | undefined {
  const old = ['quota', 'period'].map((name) => textOf(`${cgroups}/cpu/cpu.cfs_${name}_us`));
  const [quota = 0, period = 0] = (textOf(`${cgroups}/cpu.max`) || old.join(' ')).split(' ').map(Number);
  return quota > 0 && period > 0 ? quota / period : undefined;
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
