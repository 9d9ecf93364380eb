/** Completes chart/values.schema.json after a change of its values, and writes the dashboards of traffic. `npm run docs` runs it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { format, resolveConfig } from 'prettier';
import { dashboardFiles } from './dashboards.ts';
import { withNearestNames } from './nearest-names.ts';

const file = fileURLToPath(new URL('../../chart/values.schema.json', import.meta.url));
const schema = withNearestNames(JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>);
const { definitions, ...values } = schema;
// The definitions have one line each.
const narrow = await format(JSON.stringify(values), { parser: 'json', printWidth: 110 });
const text = `${narrow.trimEnd().slice(0, -2)},\n"definitions": {\n${JSON.stringify(definitions).slice(1)}}`;
writeFileSync(file, await format(text, { ...(await resolveConfig(file)), parser: 'json' }));

for (const [path, dashboard] of dashboardFiles()) {
  const target = fileURLToPath(new URL(`../../chart/${path}`, import.meta.url));
  writeFileSync(
    target,
    await format(JSON.stringify(dashboard), { ...(await resolveConfig(target)), parser: 'json' }),
  );
}
