import { exchange, SocketFailure, type ExchangeOptions } from './exchange.ts';

/**
 * A command of HAProxy's sockets, and how to tell its reply from an error: HAProxy sends no status codes. A reply that matches none
 * of the patterns is an error.
 */
export interface Command {
  /** Escaped, without the line end. */
  readonly text: string;
  /** Shown in messages in place of `text` when that is secret. */
  readonly shown?: string;
  /** Lines that follow the command, each with its line end. */
  readonly payload?: string;
  /** Matches the last line of the reply to a successful change. Undefined: the reply is empty. */
  readonly success?: RegExp | undefined;
  /** For queries: matches the beginning of the data. */
  readonly data?: RegExp;
  /** Matches a "does not exist" reply that counts as success for this command. */
  readonly nothingThere?: RegExp;
}

/** HAProxy answered with an error, or the command cannot be written: it was not carried out. */
export class CommandRefused extends SocketFailure {
  override readonly name: string = 'CommandRefused';
}

/** HAProxy refused a certificate command because another client is listing or changing certificates. */
export class CertificatesLocked extends CommandRefused {
  override readonly name = 'CertificatesLocked';
  /** The commands of the line that were not carried out. */
  readonly open: readonly Command[];

  constructor(message: string, open: readonly Command[]) {
    super(message);
    this.open = open;
  }
}

const LOCKED = /^Operations on certificates are currently locked!$/m;

const UNSPEAKABLE = /[\0-\x1f\x7f]/;

/** Escapes a word for the runtime API: blanks and semicolons separate, backslashes escape, quotes have no meaning. */
export function spell(word: string): string {
  if (word === '' || UNSPEAKABLE.test(word)) {
    throw new CommandRefused(`${JSON.stringify(word.slice(0, 200))} cannot be a word of a command`);
  }
  return word.replaceAll(/[\\; <]/g, '\\$&');
}

/** A command that changes something. */
export function command(words: readonly string[], success?: RegExp): Command {
  return { text: words.map(spell).join(' '), success };
}

/** A command whose reply is data. */
export function query(words: readonly string[], data: RegExp): Command {
  return { text: words.map(spell).join(' '), data };
}

/** Replies that mean "does not exist". Before HAProxy 3.4, `wait` just fails for a missing object, without a reason. */
const GONE = /No such (?:server|backend)\.$|^Key not found\.$|^Failed\.$/;

/** The same command, which also succeeds when the object does not exist. */
export function orGone({ text, success = /^$/ }: Command): Command {
  return { text, success: new RegExp(`${success.source}|${GONE.source}`) };
}

/** Ends a payload. Before 3.4 HAProxy takes a mark of seven characters at most. */
export const PAYLOAD_END = '%end%';

/** Commands as one line, with the payload of the last one. */
export function lineOf(commands: readonly Command[]): string {
  return commands
    .map(({ text, payload }) =>
      payload === undefined ? text : `${text} <<${PAYLOAD_END}\n${payload}${PAYLOAD_END}\n`,
    )
    .join('; ');
}

/** Sends commands as one line on a new connection. @throws as `successfulReplies` */
export async function send(
  path: string,
  commands: readonly Command[],
  options: ExchangeOptions,
): Promise<string[]> {
  return successfulReplies(commands, await exchange(path, lineOf(commands), options));
}

/**
 * The replies to commands that were sent as one line. Only this function tells a success from an error.
 * @param received All that HAProxy sent: a block for each command, fewer if HAProxy closed the connection.
 * @throws CommandRefused for the first error.
 * @throws SocketFailure when a reply is missing.
 */
export function successfulReplies(commands: readonly Command[], received: string): string[] {
  const replies = blocks(received);
  return commands.map((sent, index) => {
    const reply = replies[index];
    if (reply === undefined) throw missingReply(sent, received);
    if (isSuccess(sent, reply)) return reply;
    const message = `${quoted(sent)}: ${reply === '' ? 'empty reply' : reply.slice(0, 1_000)}`;
    if (!LOCKED.test(reply) || replies.length < commands.length) throw new CommandRefused(message);
    throw new CertificatesLocked(
      message,
      commands.filter((each, at) => !isSuccess(each, replies[at]!)),
    );
  });
}

function isSuccess({ success, data, nothingThere }: Command, reply: string): boolean {
  if (nothingThere?.test(reply) === true) return true;
  if (data !== undefined) return data.test(reply);
  return success === undefined ? reply === '' : success.test(reply.slice(reply.lastIndexOf('\n') + 1));
}

/** The error for a command without a complete reply. HAProxy's "too big" error lacks the final empty line, but is still a refusal. */
function missingReply(sent: Command, received: string): SocketFailure {
  const error = received.split('\n').find((row) => row.includes('too big'));
  if (error !== undefined) return new CommandRefused(`${quoted(sent)}: ${error}`);
  return new SocketFailure(`no reply to ${quoted(sent)}`);
}

export function quoted({ text, shown = text }: Command): string {
  return `\`${shown.slice(0, 200)}\``;
}

/** Splits what HAProxy sent into replies. Each ends with an empty line; that of a silent success is only the empty line. */
export function blocks(received: string): string[] {
  const found: string[] = [];
  let lines: string[] = [];
  // Drop the text after the last newline: it is not a complete line.
  for (const line of received.split('\n').slice(0, -1)) {
    if (line !== '') lines.push(line);
    else {
      found.push(lines.join('\n'));
      lines = [];
    }
  }
  return found;
}
