import {
  isMap,
  mapsOf,
  OWN_PREFIX,
  parseSnippet,
  SnippetSyntaxError,
  translateSnippet,
  writeRules,
  type Directive,
  type SnippetLine,
} from '@haptic/ingress';
import type { Rule, Text } from '@haptic/routing';
import { textsAt } from '../../fields.ts';
import {
  became,
  differs,
  lost,
  setting,
  together,
  unneeded,
  unsupported,
  weakened,
  type Carried,
  type Entry,
} from '../carried.ts';
import { findNamed } from '../installation.ts';
import type { OldSettings, Translator } from '../old-settings.ts';
import { snippetsOf, type Ingresses } from './limits-of-tenants.ts';
import { features } from './rules.ts';
import { settingOf } from './snippet-settings.ts';

// The snippets of the ConfigMap. They become default rules of all routes; those that read the names of a rule become rules of the
// dialect, because only annotations have such variables.

const OF_RULE = 'of_rule_';
const ofRule = (name: string) => ({ from: 'variable', name: OF_RULE + name }) as const;
const UPSTREAM = [ofRule('namespace'), '-', ofRule('service_name'), '-', ofRule('service_port')];
const NAMES_OF_RULE: Readonly<Record<string, Text>> = {
  ...Object.fromEntries(
    ['namespace', 'ingress_name', 'service_name', 'service_port'].map((name) => [name, [ofRule(name)]]),
  ),
  proxy_upstream_name: UPSTREAM,
  proxy_host: UPSTREAM,
};

/** The directives of a key; none if it has a mistake, which its own entry reports. */
function directivesAt(old: OldSettings, key: string): readonly Directive[] {
  try {
    return parseSnippet(old.text(key), Infinity);
  } catch (error) {
    if (error instanceof SnippetSyntaxError) return [];
    throw error;
  }
}

/** Lines of nginx for all servers or locations, in the place of the key `key`. */
export const snippet: Translator = (text, old, key) => {
  let directives: readonly Directive[];
  try {
    directives = parseSnippet(text, Infinity).filter((one) => !isMap(one));
  } catch (error) {
    if (!(error instanceof SnippetSyntaxError)) throw error;
    return lost(`line ${error.line} cannot be read: ${error.message}`);
  }
  const all = ['http', 'server', 'location'].flatMap((place) => directivesAt(old, `${place}-snippet`));
  const settings = directives.map((one) => settingOf(one, all, old));
  const others = directives.filter((_, index) => settings[index] === undefined);
  return together([...settings.filter((one) => one !== undefined), rulesOf(others, old, key)]);
};

function rulesOf(directives: readonly Directive[], old: OldSettings, key: string): Carried {
  const isLocation = key === 'location-snippet';
  const { spelling, lines, ...translated } = translateSnippet(
    directives,
    isLocation ? 'location' : 'server',
    NAMES_OF_RULE,
    {
      isGlobal: true,
      maps: mapsOf(directivesAt(old, 'http-snippet')),
      server: isLocation ? old.text('server-snippet') : undefined,
    },
  );
  const given = translated.rules.map(({ inherited: _inherited, ...rule }) => rule);
  const rules = given.flatMap(withoutRewrite);
  const defaults = Object.entries(spelling).map(([name, value]) => [OWN_PREFIX + name, value] as const);
  return together([
    ...lines.flatMap(ofLine),
    ...rewriteLoss(given),
    ...(rules.length > 0 ? [asSettings(rules)] : []),
    ...(defaults.length > 0 ? [setting('annotations.defaults', Object.fromEntries(defaults))] : []),
    unneeded('no line has an effect here'),
  ]);
}

function ofLine({ kind, text, message, closes, weakens }: SnippetLine): Carried[] {
  if (kind === 'exact' || kind === 'unneeded' || message.startsWith('belongs to')) return [];
  const carry = closes ? lost : weakens ? weakened : kind === 'differs' ? differs : unsupported;
  return [carry(`${text.slice(0, 60)} (${message})`)];
}

/** A rewrite of all routes could skip the checks of an Ingress. Without it, pods could get a path that it hides. */
function withoutRewrite({ when, action }: Rule): Rule[] {
  if (action.kind === 'reroute') return [];
  return [{ when, action: action.kind === 'rewrite' ? { kind: 'respond', status: 503 } : action }];
}

function rewriteLoss(rules: readonly Rule[]): Carried[] {
  const rewrites = rules.filter(({ action }) => action.kind === 'rewrite');
  if (rewrites.length === 0) return [];
  const fitsAll = ({ when }: Rule): boolean =>
    when.every((test) => test.not ?? ('regex' in test && /^\^?\(?\/?\(?(?:\.[*+])?\)?\$?$/.test(test.regex)));
  return [
    (rewrites.some(fitsAll) ? lost : weakened)(
      'a rewrite of all routes could skip the checks of an Ingress, so its requests get 503; move it into the Ingresses that need it',
    ),
  ];
}

function asSettings(rules: readonly Rule[]): Carried {
  const carried = features('defaults', { rules });
  if (carried.kind === 'invalid') return { ...carried, closes: true };
  if (!JSON.stringify(rules).includes(`"name":"${OF_RULE}`)) return carried;
  const text = writeRules(rules).replaceAll(new RegExp(`(\\$\\$)|(\\$\\{?)var_${OF_RULE}`, 'g'), '$1$2');
  const difference = /\$\{?service_port/.test(text)
    ? '$service_port is empty where an Ingress names several ports of one Service'
    : undefined;
  return { ...became('rules of the dialect', difference), impliedRules: text };
}

/** A key that names a ConfigMap of headers. @param line The directive that ingress-nginx writes for one header */
export function headersFrom(line: (name: string, value: string) => string): Translator {
  return (reference, old) => {
    const configMap = findNamed(old.inventory, 'ConfigMap', reference);
    if (configMap === undefined)
      return { kind: 'missing', message: 'there is no such ConfigMap among the objects read' };
    const lines = Object.entries(textsAt(configMap, 'data')).map(([name, value]) => line(name, value.trim()));
    return snippet(lines.join('\n'), old, 'location-snippet');
  };
}

/** The maps of the http-snippet, if a snippet of an Ingress reads one. */
export function mapEntries(old: OldSettings, ingresses: Ingresses): Entry[] {
  const maps = mapsOf(directivesAt(old, 'http-snippet'));
  const read = Array.from(
    snippetsOf(old, ingresses)
      .join()
      .matchAll(/\$\{?(\w+)/g),
    ([, name]) => name!,
  );
  const used = [...new Set(read)].filter((name) => maps.has(name));
  if (used.length === 0) return [];
  const blocks = [...maps.values()].map(
    ({ text, block = [] }) => `${text} {\n${block.map((one) => `  ${one.text};\n`).join('')}}\n`,
  );
  const value = `$${used.join(', $')}`;
  return [{ name: 'maps of http-snippet', value, ...setting('annotations.nginxMaps', blocks.join('')) }];
}
