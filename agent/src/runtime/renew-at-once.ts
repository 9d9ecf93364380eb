import { command, lineOf, type Command } from '../haproxy/command.ts';
import { exchange } from '../haproxy/exchange.ts';
import { LONG_EXCHANGE } from '../haproxy/worker-connection.ts';
import { checkSize, runCommands, type WorkerAccess } from './run-commands.ts';
import { setCertificate } from './tls-commands.ts';

const RENEWED = /Transaction created for certificate .*!\n+> Committing .*\nSuccess!\n/g;

/**
 * Replaces certificates in one write, so that HAProxy never waits for the agent between two of them. All HAProxy
 * versions support such pipelining in `prompt` mode. After any error they are replaced one by one, which repeats or
 * reports the command that failed.
 *
 * @param texts By path.
 * @throws as `runCommands`
 */
export async function renewAtOnce(texts: ReadonlyMap<string, string>, worker: WorkerAccess): Promise<void> {
  const commands = [...texts].flatMap(([path, pem]) => setCertificate(path, pem));
  if (texts.size > 1) {
    for (const each of commands) checkSize(each, worker.limits);
    const lines = [
      'prompt',
      ...commands.map((each) => (each.payload === undefined ? each.text : lineOf([each]).trimEnd())),
      'quit',
    ];
    const replies = await exchange(worker.socket, lines.join('\n'), {
      ...LONG_EXCHANGE,
      signal: worker.signal,
    });
    if (replies.match(RENEWED)?.length === texts.size) return;
    await runCommands([...texts.keys()].map(abortTransaction), worker);
  }
  await runCommands(commands, worker);
}

/** Aborts an open certificate transaction. HAProxy allows only one at a time. */
function abortTransaction(path: string): Command {
  return {
    ...command(['abort', 'ssl', 'cert', path], /^Transaction aborted /),
    nothingThere: /ongoing transaction/,
  };
}
