/** Hints for syntax that authors carry over from Helm, Jinja or JavaScript, with the equivalent in this template language. */

const ITERATE = 'write {% for key, value in object %}';
const ESCAPED = 'values are quoted and escaped without a filter';
const CONSTANT = 'lists do not change; write {% set list = [...list, item] %}';

const names: ReadonlyMap<string, string> = new Map([
  ['end', 'each block has its own end, such as {% endif %}'],
  ['None', 'write null or undefined'],
  ['Object', 'write keys(object) or values(object)'],
  ['JSON', 'write json(value)'],
  ['quote', ESCAPED],
  ['escape', ESCAPED],
  ['b64enc', 'write b64encode'],
  ['b64dec', 'write b64decode'],
  ['toJson', 'write json'],
  ['toYaml', 'write yaml'],
  ['int', 'write number'],
  ['items', ITERATE],
  ['entries', ITERATE],
  ['push', CONSTANT],
  ['append', CONSTANT],
]);

const syntax: readonly (readonly [RegExp, string])[] = [
  [/^\s*\$?\.[A-Za-z]/, 'names have no leading dot, and values of the configuration are in "settings"'],
  [/^\s*(?:if|else|for|with)\b/, 'conditions and loops are tags, such as {% if … %}'],
  [/\|\s*default\b/, 'write value ?? "default"'],
  [/\{\{/, 'inside a tag, write the expression without {{ }}'],
  [/\s~\s/, 'join texts with "+"'],
  [/\|\s*\w+\s+["'\d]/, 'arguments stand in parentheses: value | name(argument)'],
];

/** A hint to append to the error about an unknown variable, function or method. */
export function nameHint(name: string): string | undefined {
  return names.has(name) ? `: ${names.get(name)}` : undefined;
}

/** A hint for an expression that does not parse. */
export function syntaxHint(text: string): string | undefined {
  return syntax.find(([pattern]) => pattern.test(text))?.[1];
}
