import { readFileSync } from 'node:fs';
import { isMap, parseDocument, stringify, type Scalar, type YAMLMap } from 'yaml';
import { code, table } from '../../cli/src/docs/table.ts';
import { shippedLibraries } from '../../lib/presets/src/shipped-libraries.ts';
import { controllerSettings } from './configuration.ts';
import { page, plain, unaligned } from './page.ts';

const INTRODUCTION = `Settings stand in your [config](../extend/configuration.md) under \`spec.settings\`, and in the chart under \`config.settings\`. They take effect without a restart.
The defaults are those of the libraries; the chart sets listeners, \`trustedProxies: []\`, and what its [values](values.md) ask for.`;

const FORMS = `## Durations and sizes

| written | is |
| - | - |
| \`500ms\`, \`30s\`, \`5m\`, \`2h\`, \`1d\`, \`1m30s\`, \`1.5h\` | a duration of at most 24 days; \`sec\`, \`min\`, \`hours\` and \`days\` work too |
| \`5000\` | milliseconds, as in HAProxy |
| \`30\`, \`3600\` in \`settings\` | milliseconds, with a warning: most people mean seconds |
| \`1h30\`, \`5S\`, \`1w\`, \`-5s\` | refused |
| \`64k\`, \`10M\`, \`1GiB\` | a size; all units count in 1024s |

HAProxy itself reads \`1m30s\` as one minute. So in your templates, write \`{{ settings.slowServer | haproxyTime }}\`.

## YAML

HAPTIC reads YAML as kubectl and Helm do, but refuses repeated keys and unknown tags. Quote a value that must stay text:

| written | read as |
| - | - |
| \`yes\`, \`on\`, \`y\`; \`no\`, \`off\`, \`n\` | true; false |
| \`0400\`, \`0o400\` | 256 |
| \`1_000\`, \`0x10\`, \`1e3\`, \`1.10\` | 1000, 16, 1000, 1.1 |
| \`1:30\`, \`2030-01-01\` | text |`;

export interface Setting {
  readonly path: readonly string[];
  /** The comment above it in its library. */
  readonly meaning: string;
  readonly default: unknown;
}

/** The settings of the shipped libraries. A later library changes the default of an earlier one, and keeps its comment. */
export function shippedSettings(): readonly Setting[] {
  const byKey = new Map<string, Setting>();
  for (const path of shippedLibraries) {
    const settings = parseDocument(readFileSync(path, 'utf8')).get('settings');
    for (const setting of isMap<Scalar<string>>(settings) ? below(settings, []) : []) {
      const key = setting.path.join('.');
      byKey.set(key, { ...setting, meaning: byKey.get(key)?.meaning ?? setting.meaning });
    }
  }
  return [...byKey.values()];
}

/** A mapping is one setting, unless its members have comments. */
function below(map: YAMLMap<Scalar<string>>, above: readonly string[]): readonly Setting[] {
  return map.items.flatMap(({ key, value }, index) => {
    const path = [...above, key.value];
    // The parser gives the comment above the first key to the mapping.
    const meaning = key.commentBefore ?? (index === 0 ? map.commentBefore : undefined) ?? '';
    const members = isMap<Scalar<string>>(value) && !value.flow ? below(value, path) : [];
    if (members.some((member) => member.meaning !== '')) return members;
    return { path, meaning, default: (value as { toJSON(): unknown }).toJSON() };
  });
}

/** The groups of settings with a section of their own. */
const GROUPS = ['timeouts', 'limits', 'ssl', 'features', 'annotations', 'gateway'];

function textOf(value: unknown): string {
  if (typeof value === 'string') return value;
  return stringify(value, {
    collectionStyle: 'flow',
    lineWidth: 0,
    defaultKeyType: 'PLAIN',
    defaultStringType: 'QUOTE_SINGLE',
  });
}

function tableOf(settings: readonly Setting[]): string {
  const rows = settings.map(({ path, meaning, default: value }) => [
    code(path.join('.')),
    value === '' ? '' : code(textOf(value).replaceAll(/\s+/g, ' ').trim()),
    plain(meaning),
  ]);
  return unaligned(table(['setting', 'default', 'meaning'], rows));
}

export function settingsPage(): string {
  const groups = Map.groupBy(shippedSettings(), ({ path }) =>
    GROUPS.includes(path[0]!) ? path[0]! : 'General',
  );
  return page('Settings', 'the comments of the shipped libraries', [
    INTRODUCTION,
    ...['General', ...GROUPS].flatMap((name) => [`## ${name}`, tableOf(groups.get(name)!)]),
    '## Settings of the controller',
    'These stand beside `settings`, directly under `spec`. [Kinds](configuration.md) has all other keys.',
    controllerSettings(),
    FORMS,
  ]);
}
