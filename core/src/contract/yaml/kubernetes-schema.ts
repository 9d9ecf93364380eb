import { isAlias, isMap, isSeq, Scalar, Schema, type Document, type ScalarTag, type YAMLMap } from 'yaml';

/** How kubectl and Helm (`sigs.k8s.io/yaml`) read scalars without quotes: mostly YAML 1.1, with the octal `0o` of 1.2. */

const PREFIX = 'tag:yaml.org,2002:';
const TRUE = /^(?:y|Y|yes|Yes|YES|on|On|ON|true|True|TRUE)$/;
const FALSE = /^(?:n|N|no|No|NO|off|Off|OFF|false|False|FALSE)$/;
const WHOLE = /^([-+]?)(?:0x([\da-f]+)|0b([01]+)|0o?([0-7]+))$/i;
const DECIMAL = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?$/i;

/** Returns text that is no number, such as `1_`, `08:30` or `1e400`, unchanged. */
function toNumber(text: string): number | string {
  const digits = text.startsWith('.') ? text : text.replaceAll('_', '');
  const [, sign, hex, binary, octal] = WHOLE.exec(digits) ?? [];
  const [prefix, count] = hex ? ['0x', hex] : binary ? ['0b', binary] : ['0o', octal];
  if (count !== undefined) return Number(`${prefix}${count}`) * (sign === '-' ? -1 : 1);
  const value = DECIMAL.test(digits) ? Number(digits) : Number.NaN;
  return Number.isFinite(value) ? value + 0 : text;
}

const number = { default: true, test: /^[-+.\d]/, resolve: toNumber };

/** The context that the `yaml` package passes along while it converts one document to JavaScript values. */
interface Conversion {
  readonly doc: Document;
}

/** Caches mappings that `<<` merges. Without the cache, nested merges would take exponential time. */
const converted = new WeakMap<Conversion, Map<YAMLMap, Record<string, unknown>>>();

function membersOf(map: YAMLMap, conversion: Conversion): Record<string, unknown> {
  const known = converted.get(conversion) ?? new Map<YAMLMap, Record<string, unknown>>();
  converted.set(conversion, known);
  const members = known.get(map) ?? (map.toJSON(null, conversion as never) as Record<string, unknown>);
  known.set(map, members);
  return members;
}

/** Implements YAML's merge key `<<`. The merged mapping overrides the keys written above `<<`; keys below it override the mapping. */
function merge(conversion: Conversion, target: object, value: unknown): void {
  const resolve = (node: unknown): unknown => (isAlias(node) ? node.resolve(conversion.doc) : node);
  const source = resolve(value);
  for (const item of isSeq(source) ? source.items.toReversed() : [source]) {
    const map = resolve(item);
    if (!isMap(map)) throw new Error('"<<" takes a mapping, or a list of mappings');
    for (const [key, member] of Object.entries(membersOf(map, conversion))) {
      Object.defineProperty(target, key, {
        value: member,
        writable: true,
        enumerable: true,
        configurable: true,
      });
    }
  }
}

const tags: ScalarTag[] = [
  { tag: `${PREFIX}null`, default: true, test: /^(?:~|null|Null|NULL)?$/, resolve: () => null },
  { tag: `${PREFIX}bool`, default: true, test: TRUE, resolve: () => true },
  { tag: `${PREFIX}bool`, default: true, test: FALSE, resolve: () => false },
  {
    tag: `${PREFIX}float`,
    default: true,
    test: /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/,
    resolve: (text, onError) => onError(`${text} is no value of JSON`),
  },
  { tag: `${PREFIX}int`, ...number },
  { tag: `${PREFIX}float`, ...number },
  {
    tag: `${PREFIX}binary`,
    resolve: (text) => new TextDecoder().decode(Uint8Array.from(atob(text), (char) => char.charCodeAt(0))),
  },
  {
    tag: `${PREFIX}merge`,
    default: 'key',
    test: /^<<$/,
    resolve: () => Object.assign(new Scalar('<<'), { addToJSMap: merge }),
  },
];

export const kubernetesSchema = new Schema({ schema: 'failsafe', customTags: tags });
