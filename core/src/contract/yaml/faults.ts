import { isCollection, isScalar, visit, type Document, type LineCounter, type YAMLError } from 'yaml';

export interface Fault {
  /** Offset in the text. */
  readonly at: number;
  readonly message: string;
}

/** YAML error codes that are never a follow-up of an earlier error, so every occurrence is reported. */
const INDEPENDENT: readonly string[] = ['DUPLICATE_KEY', 'TAG_RESOLVE_FAILED'];

/** Plain-language hints by error code of the YAML parser. */
const MESSAGES: Readonly<Record<string, string>> = {
  MULTILINE_IMPLICIT_KEY: 'is there no colon behind a key, or no quote around a text?',
  BLOCK_AS_IMPLICIT_KEY: 'is a text with a colon in it not quoted?',
  TAB_AS_INDENT: 'indent with spaces',
};

/** The parser's message. Messages about the grammar are replaced by a hint for people who do not know it. */
export function yamlMessage({ code, message }: { readonly code: string; readonly message: string }): string {
  const hint = MESSAGES[code];
  return hint === undefined ? message : `${message}: ${hint}`;
}

/** Finds YAML that JSON cannot represent: non-string keys, such as an unquoted `{{ … }}`, and circular values. */
function dataFaults(document: Document): readonly Fault[] {
  const faults: Fault[] = [];
  visit(document, {
    Pair(_, { key }) {
      if (isScalar(key) && key.value !== null) return undefined;
      const at = (key as { readonly range?: readonly number[] } | null)?.range?.[0];
      faults.push({ at: at ?? 0, message: isScalar(key) ? 'a key is missing' : 'a key must be a text' });
      return undefined;
    },
    Alias(_, { source, range }, above) {
      if (above.some((node) => isCollection(node) && node.anchor === source))
        faults.push({ at: range?.[0] ?? 0, message: `the value of the anchor "${source}" contains itself` });
    },
  });
  return faults;
}

/** Reports only the first syntax error, because later ones are mostly its consequences. */
function syntaxFaults(found: readonly YAMLError[]): readonly Fault[] {
  const first = found.find(({ code }) => !INDEPENDENT.includes(code));
  const causes = first === undefined ? found : [first];
  return causes.map((error) => ({ at: error.pos[0], message: yamlMessage(error) }));
}

/** The errors of a document, in the order of the text. */
export function documentFaults(
  document: Document,
  lines: readonly string[],
  counter: LineCounter,
): readonly Fault[] {
  // The parser only warns about an unknown tag, but the value would have another meaning than the user intended.
  const syntax = syntaxFaults([...document.errors, ...document.warnings]);
  const faults = syntax.length > 0 ? syntax : dataFaults(document);
  const [first] = faults;
  if (first === undefined) return faults;
  const { line } = counter.linePos(first.at);
  const space = (lines[line - 1] ?? '').indexOf('\u00A0');
  if (space !== -1)
    return [
      { at: counter.lineStarts[line - 1]! + space, message: 'a no-break space: write an ordinary one' },
    ];
  // Look for an unrendered `{{` or `{%` in the line above too: a tag alone on its line causes a syntax error in the next one.
  const tagged = [line, line - 1].find((number) => /\{[{%]/.test(lines[number - 1] ?? ''));
  if (tagged === undefined) return faults;
  const at = counter.lineStarts[tagged - 1]! + lines[tagged - 1]!.search(/\{[{%]/);
  return [
    {
      at,
      message:
        'this looks like a template that was not rendered; for a Helm chart, use the output of "helm template"',
    },
  ];
}
