/** A message of HAProxy's log: `[ALERT]    (123) : config : text`, with its continuation lines. */
export interface Message {
  readonly level: 'alert' | 'warning' | 'notice';
  /** Without the prefix of the log. */
  readonly text: string;
}

const HEAD = /^\[(?<level>[A-Z]+)\s*\]\s*\(\d+\) : (?:config : )?(?<text>.*)$/;

/** Matches HAProxy's summary lines, which only repeat other messages. */
const SUMMARY = /^(?:Error\(s\) found in configuration file|Fatal errors found in configuration)/;

/** The heading of HAProxy's list of argument errors. Each error follows on its own line, with its position. */
const ARGUMENTS = /^multiple argument resolution errors:\n/;

/** Splits the output of `haproxy -c` into messages. Text before the first message becomes a message, too. */
export function parseMessages(output: string): readonly Message[] {
  const blocks: { level: Message['level']; lines: string[] }[] = [];
  for (const line of output.split('\n')) {
    const head = HEAD.exec(line)?.groups;
    if (head !== undefined) blocks.push({ level: levelOf(head['level'] ?? ''), lines: [head['text'] ?? ''] });
    else if (blocks.length > 0) blocks.at(-1)?.lines.push(line);
    else if (line.trim() !== '') blocks.push({ level: 'notice', lines: [line] });
  }
  const messages = blocks.map(({ level, lines }) => ({ level, text: lines.join('\n').trim() }));
  return withoutSummaries(messages.flatMap(splitArguments).filter(({ text }) => text !== ''));
}

function levelOf(word: string): Message['level'] {
  switch (word) {
    case 'EMERG':
    case 'ALERT':
    case 'CRIT':
    case 'ERR':
      return 'alert';
    case 'WARNING':
      return 'warning';
    default:
      return 'notice';
  }
}

function splitArguments(message: Message): readonly Message[] {
  if (!ARGUMENTS.test(message.text)) return [message];
  const lines = message.text.replace(ARGUMENTS, '').split('\n');
  return lines.map((line) => ({ level: message.level, text: line.trim() }));
}

function withoutSummaries(messages: readonly Message[]): readonly Message[] {
  const particular = messages.filter(({ text }) => !SUMMARY.test(text));
  return particular.some(({ level }) => level === 'alert') ? particular : messages;
}

/** A message of HAProxy, split into the file position that it names and the remaining `text`. */
interface Placed {
  readonly text: string;
  readonly path?: string;
  readonly line?: number;
  readonly column?: number;
  /** The backend that the message names instead of a line. */
  readonly backend?: string;
}

const LINE_OF_MAIN = /^(?:[Pp]arsing )?\[(?<path>[^\]\n]+):(?<line>[1-9]\d{0,8})\]\s*:\s*/;

const COLUMN = /^[^\n]{0,60} at position (?<column>\d+)\b/;

/**
 * Patterns for positions inside referenced files, such as maps. Messages may quote tenants' values, so each pattern is
 * anchored to text that only HAProxy writes. A tenant thus cannot forge a position.
 */
const DEEPER: readonly RegExp[] = [
  /^'bind [^'\n]*' in section '[^'\n]*' :\s+'crt-list' : parsing \[(?<path>[^\]\n]+):(?<line>[1-9]\d{0,8})\]: /,
  /^'bind [^'\n]*' in section '[^'\n]*' :\s+'crt-list' : error processing line (?<line>[1-9]\d{0,8}) in file '(?<path>[^'\n]+)' : /,
  /^error in Lua file '[^'\n]+': (?<path>[^:\n]+):(?<line>[1-9]\d{0,8}): /,
  /^Lua runtime error: (?<path>[^:\n]+):(?<line>[1-9]\d{0,8}): /,
  /^error detected in \w+ '[^'\n]*' while parsing '[^'\n]*' rule : invalid args in converter 'map\w*' : [^\n]* at line (?<line>[1-9]\d{0,8}) of file '(?<path>[^'\n]+)'\.$/,
  /^error detected while parsing (?:ACL '[^'\n]*'|an '[^'\n]*' condition) : [^\n]* at line (?<line>[1-9]\d{0,8}) of file '(?<path>[^'\n]+)'\.$/,
];

const BACKEND: readonly RegExp[] = [
  /^Proxy '(?<backend>[^'\n]+)': /,
  /^backend '(?<backend>[^'\n]+)' ?[:,] /,
  /^(?:missing timeouts|'[^'\n]*' rules ignored|cookie will be ignored|'option [^'\n]*' ignored|Layer 7 hash not possible) for backend '(?<backend>[^'\n]+)'/,
];

/** Finds the most specific position in a message: a line of a referenced file, or else of `haproxy.cfg`. */
export function placeOf(message: string): Placed {
  const main = LINE_OF_MAIN.exec(message);
  if (main === null) return { text: message, ...namedBackend(message) };
  let text = message.slice(main[0].length);
  // HAProxy 3.x repeats the position for some keywords.
  for (let again = LINE_OF_MAIN.exec(text); again !== null; again = LINE_OF_MAIN.exec(text)) {
    text = text.slice(again[0].length);
  }
  const deeper = firstGroups(DEEPER, text);
  if (deeper?.['path'] !== undefined) return { text, path: deeper['path'], line: Number(deeper['line']) };
  const column = COLUMN.exec(text)?.groups?.['column'];
  return {
    text: text || message,
    path: main.groups?.['path'] ?? '',
    line: Number(main.groups?.['line']),
    ...(column === undefined ? {} : { column: Number(column) }),
  };
}

function namedBackend(message: string): { readonly backend?: string } {
  const backend = firstGroups(BACKEND, message)?.['backend'];
  return backend === undefined ? {} : { backend };
}

function firstGroups(patterns: readonly RegExp[], text: string): Record<string, string> | undefined {
  for (const pattern of patterns) {
    const groups = pattern.exec(text)?.groups;
    if (groups !== undefined) return groups;
  }
  return undefined;
}
