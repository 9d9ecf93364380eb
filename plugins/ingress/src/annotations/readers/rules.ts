import { quoted, type HeaderEdit, type Rule, type Test, type Text } from '@haptic/routing';
import { BadValue } from '../outcome.ts';
import { itemsOf, parseAs } from '../value.ts';
import type { Reader } from './reader.ts';
import { withVariables, writeVariables } from './variables.ts';

const ACTIONS =
  'respond STATUS [BODY [TYPE]], redirect STATUS URL, rewrite PATH [last|break], or request-header or response-header with set NAME VALUE, add NAME VALUE or remove NAME';
const TESTS = 'TEXT = VALUE, TEXT ~ REGEX or source in NETWORKS, where "!" negates the operator';

type ReadText = (written: string) => Text;

/** Reads lines of the form `ACTION [if TEST [and TEST]…]`. A word with blanks is a JSON string. */
export const readRules: Reader = (value, { context }): Rule[] =>
  itemsOf(value).map((line) => {
    const text: ReadText = (written) => withVariables(written, context);
    const [action = [], ...tests] = clausesOf(line);
    return {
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
  if (kind === 'rewrite' && args.length === (second === 'last' || second === 'break' ? 2 : 1))
    return {
      kind,
      path: text(first),
      ...(second && { last: true }),
      ...(second === 'break' && { break: true }),
    };
  const side = /^(request|response)-header$/.exec(kind)?.[1];
  if (side === undefined || !/^(set|add|remove)$/.test(first) || args.length !== (first === 'remove' ? 2 : 3))
    return undefined;
  const { text: name } = parseAs('header-name', second!);
  return {
    kind: 'headers',
    [side]: [{ kind: first, name, ...(third !== undefined && { value: text(third) }) }],
  };
}

/** The reverse of `readRules`. */
export function writeRules(rules: readonly Rule[]): string {
  const lines = rules.flatMap(({ when, action }) => {
    const tests = when.map((test, index) => ` ${index === 0 ? 'if' : 'and'} ${clause(testWords(test))}`);
    return actionWords(action).map((words) => clause(words) + tests.join(''));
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
    case 'rewrite':
      return [
        ['rewrite', writeVariables(action.path), ...(action.last ? [action.break ? 'break' : 'last'] : [])],
      ];
    case 'headers':
      return (['request', 'response'] as const).flatMap((side) =>
        (action[side] ?? []).map((edit) => [`${side}-header`, edit.kind, edit.name, ...valueWords(edit)]),
      );
  }
}
