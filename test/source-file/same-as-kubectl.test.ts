import { readYaml } from '@haptic/core/contract';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { kubeMinors, kubePrograms, ToolUnavailable } from '../../tools/kube/index.ts';

/** YAML that the standard forbids and kubectl reads. */
const LOOSE = [
  'a: [\n"x", "y",\n]',
  'a:\n  b: [\n1,\n  2]\n  c: 3',
  'a: {\nb: 1,\nc: [\nd\n]\n}\ne: 1',
  'a:\n- b: [\n  x,\n  y\n  ]\n  c: d',
  'a:\n  - [\n1]\n  - 2',
  'a: [one\ntwo, three]',
  'a: [\n\t1,\n\t2\n]',
  'a: [1,\n# c\n2]',
  'a: "one\ntwo"\nb: 1',
  "a:\n  b: 'one\n\ntwo'\n  c: 1",
  'a: "x\\\ny"',
  'a: [\n{b: "c\nd"},\n]\nz: |\n  t',
  'a: "x"#c\nb: [1]#c\nc: |#c\n  x',
  'a: [-, -x, -]\nb: {c: -}',
  `a: ["it\\'s", "\\\\'"]`,
].map((text) => `apiVersion: v1\nkind: X\nmetadata: { name: x }\n${text}\n`);

test('loose YAML is read as kubectl reads it', async ({ skip }) => {
  const { kubectl } = await kubePrograms(kubeMinors[0]).catch((error: unknown) => {
    if (error instanceof ToolUnavailable) skip(error.message);
    throw error;
  });
  const input = LOOSE.join('---\n');
  const run = execa({ input, env: { KUBECONFIG: '/dev/null' } });
  const { stdout } = await run`${kubectl} patch --local --type=merge -p {} -f - -o json`;
  const read = stdout.split(/^(?=\{)/m).map((text) => JSON.parse(text) as unknown);
  expect(read).toHaveLength(LOOSE.length);
  expect(readYaml('f.yaml', input).map(({ value }) => value)).toEqual(read);
});

test('positions are right in and after a loose document', () => {
  const [first, second] = readYaml('f.yaml', 'a: [\n"x",\n]\nb: 1\n---\nc: 2\n');
  expect([first!.locate(['b']), second!.locate(['c'])]).toMatchObject([
    { line: 4, column: 4 },
    { line: 6, column: 4 },
  ]);
});

test.each(['a: [\n1\nb: 2', 'a: "x\nb: 2', 'a: {\nb: [1}\n', 'a: [\n- x\n- y\n]'])(
  '%j stays an error',
  (text) => {
    expect(() => readYaml('f.yaml', text)).toThrow(/^f\.yaml:\d/);
  },
);
