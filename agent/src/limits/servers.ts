import * as http from 'node:http';
import * as net from 'node:net';

/** The levels for the text of a question, or an empty text. Never rejects. @param missed The checks that HAProxy has made alone. */
export type Answer = (question: string, missed: number) => Promise<string>;

const LONGEST_QUESTION = 1024;

/** One question in each request. HAProxy closes the connections that it no longer needs. */
export function httpServer(answer: Answer): net.Server {
  return http.createServer({ keepAliveTimeout: 0 }, ({ headers }, response) => {
    response.sendDate = false;
    void answer(String(headers['limit']), Number(headers['missed']) || 0).then((levels) => {
      response.statusCode = levels === '' ? 400 : 200;
      return response.end(levels);
    });
  });
}

/** One question in each line, and a line for each answer, in the same order. */
export function lineServer(answer: Answer): net.Server {
  return net.createServer((socket) => {
    let rest = '';
    let written: Promise<unknown> | undefined;
    socket.on('data', (bytes: Buffer) => {
      const lines = (rest + bytes.toString('latin1')).split('\n');
      rest = lines.pop()!;
      if (rest.length > LONGEST_QUESTION) socket.destroy();
      if (lines.length === 0) return;
      written = Promise.all([written, ...lines.map((line) => answer(line, 0))]).then(
        (all) => void socket.write(`${all.slice(1).join('\n')}\n`, 'latin1'),
      );
    });
  });
}
