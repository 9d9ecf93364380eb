import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Test files that take more than half a minute, most of it waiting for time-outs. */
export const LONG = [
  'test/kube/chaos/chaos.test.ts',
  'test/kube/publish/faults.test.ts',
  'test/kube/certificates/installation.test.ts',
  'test/kube/lease/lease-chaos.test.ts',
  'test/kube/pods/pods.test.ts',
  'test/kube/upgrade/preflight.test.ts',
  'test/kube/reflector/reflector-chaos.test.ts',
  'test/chart/cluster/install.test.ts',
  'test/kube/cluster.test.ts',
  'test/chart/cluster/controller.test.ts',
  'test/kube/pods/leaders.test.ts',
  'test/kube/publish/late.test.ts',
  'test/kube/e2e/side-by-side.test.ts',
  'test/agent/bind-failures.test.ts',
  'test/validation/taking-back.test.ts',
  'test/annotations/cases.test.ts',
  'test/agent/operations.test.ts',
  'test/agent/worker-mended.test.ts',
  'test/agent/sequences.test.ts',
  'test/agent/fault-points.test.ts',
];

/** Other files that start between two long ones. They use the cores while the long ones wait. */
const BETWEEN = 2;

/**
 * Starts the long files of each project early, so that none runs alone at the end, also after a clone, when vitest knows no durations.
 * The files of a project stay together, because only they can share a worker.
 */
export default class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification): number =>
      LONG.indexOf(relative(this.ctx.config.root, moduleId));
    const projects = Map.groupBy(await super.sort(files), ({ project }) => project);
    return [...projects.values()].flatMap((own) => {
      const long = own.filter((file) => place(file) !== -1).toSorted((a, b) => place(a) - place(b));
      const others = own.filter((file) => place(file) === -1);
      const first = long.flatMap((file) => [file, ...others.splice(0, BETWEEN)]);
      return [...first, ...others];
    });
  }
}
