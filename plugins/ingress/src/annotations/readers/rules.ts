import { quoted, type HeaderEdit, type Rule, type Test, type Text } from '@haptic/routing';
import type { HostRule } from '../model.ts';
import { BadValue } from '../outcome.ts';
import { itemsOf, parseAs } from '../value.ts';
import type { Reader } from './reader.ts';
import { withVariables, writeVariables } from './variables.ts';

const ACTIONS =
  'respond STATUS [BODY [TYPE]], redirect STATUS URL, rewrite PATH [last|break|next|reroute], reroute, set NAME VALUE, skip-auth, or request-header, input-header or response-header with set NAME VALUE, add NAME VALUE or remove NAME';
const TESTS = 'TEXT = VALUE, TEXT ~ REGEX or source in NETWORKS, where "!" negates the operator';

const REWRITE_FLAGS = new Map<string | undefined, object>([
  [undefined, {}],
  ['last', { last: true }],
  ['break', { last: true, break: true }],
  ['next', { next: true }],
  ['reroute', { last: true, reroute: true }],
]);

type ReadText = (written: string) => Text;

/** Reads lines of the form `ACTION [if TEST [and TEST]…]`. A word with blanks is a JSON string. */
export const readRules: Reader = (value, { context }): HostRule[] =>
  itemsOf(value).map((line) => {
    const text: ReadText = (written) => withVariables(written, context);
    const [written = [], ...tests] = clausesOf(line);
    const inherited = written[0] === 'response-header' && written[1] === 'inherit';
    const action = inherited ? written.with(1, 'add') : written;
    return {
      ...(inherited && { inherited }),
      when: tests.map((words) => testOf(words, text) ?? refuse(TESTS, words)),
      action: actionOf(action, text) ?? refuse(ACTIONS, action),
    };
  });

function refuse(expected: string, words: readonly string[]): never {
  throw new BadValue(`expected ${expected}; got ${quoted(words.join(' '))}`);
}

function clausesOf(line: string): string[][] {
  const clauses: string[][] = [[]];
  for (const [word] of line.matchAll(/"(?:[^"\\]|\\.)*"|\S+/g)) {
    if (word === (clauses.length === 1 ? 'if' : 'and')) clauses.push([]);
    else clauses.at(-1)!.push(word.startsWith('"') ? unquote(word) : word);
  }
  return clauses;
}

function unquote(word: string): string {
  try {
    return (JSON.parse(word) as string).toWellFormed();
  } catch {
    return refuse('a JSON string', [word]);
  }
}

function testOf(words: readonly string[], text: ReadText): Test | undefined {
  const [subject = '', operator = '', operand = ''] = words;
  if (words.length !== 3) return undefined;
  const not = operator.startsWith('!') && { not: true };
  if (/^!?=$/.test(operator)) return { text: text(subject), equals: operand, ...not };
  if (/^!?~$/.test(operator)) return { text: text(subject), regex: parseAs('regex', operand).text, ...not };
  return subject === 'source' && /^!?in$/.test(operator)
    ? { source: itemsOf(parseAs('cidr-list', operand)), ...not }
    : undefined;
}

function actionOf([kind = '', ...args]: readonly string[], text: ReadText): Rule['action'] | undefined {
  const [first = '', second, third] = args;
  const status = /^[2-5]\d\d$/.test(first) && Number(first);
  if (kind === 'respond' && status && args.length <= 3) {
    const headers = [{ kind: 'set', name: 'content-type', value: third ?? 'text/plain' } as const];
    return { kind, status, ...(second !== undefined && { body: text(second), headers }) };
  }
  if (kind === 'redirect' && status && args.length === 2) return { kind, status, location: text(second!) };
  const flags = REWRITE_FLAGS.get(second);
  if (kind === 'rewrite' && flags && (args.length === 1 || args.length === 2))
    return { kind, path: text(first), ...flags };
  if (kind === 'set' && args.length === 2 && /^\w{1,64}$/.test(first))
    return { kind, name: first, value: text(second!) };
  if (kind === 'reroute' && args.length === 0) return { kind };
  if (kind === 'skip-auth' && args.length === 0) return { kind: 'skipAuth' };
  const side = /^(request|input|response)-header$/.exec(kind)?.[1];
  if (side === undefined || !/^(set|add|remove)$/.test(first) || args.length !== (first === 'remove' ? 2 : 3))
    return undefined;
  const { text: name } = parseAs('header-name', second!);
  return {
    kind: 'headers',
    ...(side === 'input' && { early: true }),
    [side === 'response' ? side : 'request']: [
      { kind: first, name, ...(third !== undefined && { value: text(third) }) },
    ],
  };
}

/** The reverse of `readRules`. */
export function writeRules(rules: readonly HostRule[]): string {
  const lines = rules.flatMap(({ when, action, inherited }) => {
    const tests = when.map((test, index) => ` ${index === 0 ? 'if' : 'and'} ${clause(testWords(test))}`);
    return actionWords(action).map(
      (words) => clause(inherited ? words.with(1, 'inherit') : words) + tests.join(''),
    );
  });
  return lines.join('\n');
}

function clause(words: readonly string[]): string {
  return words.map((word) => (/^(?!if$|and$)[!#-~]+$/.test(word) ? word : JSON.stringify(word))).join(' ');
}

function testWords(test: Test): string[] {
  const not = test.not ? '!' : '';
  if ('source' in test) return ['source', `${not}in`, test.source.join(',')];
  return [
    writeVariables(test.text),
    ...('regex' in test ? [`${not}~`, test.regex] : [`${not}=`, test.equals]),
  ];
}

const valueWords = (edit: HeaderEdit): string[] =>
  edit.kind === 'remove' ? [] : [writeVariables(edit.value)];

function actionWords(action: Rule['action']): string[][] {
  switch (action.kind) {
    case 'respond': {
      const { status, body, headers = [] } = action;
      return [
        [
          'respond',
          String(status),
          ...(body === undefined ? [] : [writeVariables(body), ...headers.flatMap(valueWords)]),
        ],
      ];
    }
    case 'redirect':
      return [['redirect', String(action.status), writeVariables(action.location)]];
    case 'rewrite': {
      const flag = (['break', 'reroute', 'next', 'last'] as const).find((name) => action[name]);
      return [['rewrite', writeVariables(action.path), ...(flag ? [flag] : [])]];
    }
    case 'reroute':
      return [['reroute']];
    case 'set':
      return [['set', action.name, writeVariables(action.value)]];
    case 'skipAuth':
      return [['skip-auth']];
    case 'headers':
      return (['request', 'response'] as const).flatMap((side) => {
        const word = `${side === 'request' && action.early ? 'input' : side}-header`;
        return (action[side] ?? []).map((edit) => [word, edit.kind, edit.name, ...valueWords(edit)]);
      });
  }
}
