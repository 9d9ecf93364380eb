import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Test files that take about a minute or more. They start first, so that none runs alone at the end while the other workers are idle. */
export const LONG = [
  'test/kube/chaos/chaos.test.ts',
  'test/kube/pods/pods.test.ts',
  'test/kube/scale/scale.test.ts',
  'test/kube/pods/leaders.test.ts',
  'test/kube/rbac/rules.test.ts',
  'test/kube/e2e/configuration.test.ts',
  'test/kube/chaos/memory.test.ts',
  'test/kube/e2e/admission-on-bad-config.test.ts',
  'test/kube/publish/faults.test.ts',
  'test/agent/operations.test.ts',
  'test/agent/fault-points.test.ts',
  'test/kube/e2e/published.test.ts',
  'test/judge/taking-back.test.ts',
  'test/agent/outcomes.test.ts',
  'test/kube/lease/lease-chaos.test.ts',
  'test/kube/source-crd/named-secrets.test.ts',
  'test/kube/publish/roll.test.ts',
  'test/agent/sequences.test.ts',
  'test/e2e/quarantine.test.ts',
  'test/e2e/kills.test.ts',
  'test/annotations/cases.test.ts',
];

/** Starts the longest test files first, also after a clone, when vitest knows no durations. */
export default class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const place = ({ moduleId }: TestSpecification): number => {
      const index = LONG.indexOf(relative(this.ctx.config.root, moduleId));
      return index === -1 ? LONG.length : index;
    };
    return sorted.toSorted((a, b) => place(a) - place(b));
  }
}
