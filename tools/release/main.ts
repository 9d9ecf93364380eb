import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { isSupported, supportedVersions } from '../haproxy/index.ts';
import { buildRelease, problemsOf } from './release.ts';

/** `npm run release`: see docs/project/release.md. */
const { values } = parseArgs({
  options: {
    repository: { type: 'string', default: '' },
    source: { type: 'string', default: '' },
    out: { type: 'string', default: '.release' },
    tag: { type: 'string' },
    haproxy: { type: 'string', multiple: true, default: [...supportedVersions] },
    rehearsal: { type: 'boolean', default: false },
  },
});
const release = { ...values, out: resolve(values.out), branches: values.haproxy };
const problems = [
  ...(await problemsOf(release)),
  ...values.haproxy
    .filter((branch) => !isSupported(branch))
    .map((branch) => `--haproxy: expected one of ${supportedVersions.join(', ')}, got "${branch}"`),
];
for (const problem of problems) console.error(problem);
if (problems.length > 0) process.exit(2);
await buildRelease(release, (line) => console.error(line));
console.log(release.out);
