import { createServer } from 'node:net';
import { listening } from './site.ts';

const sized = (text: string): string => String.fromCharCode(text.length) + text;
const string = (name: string, value: string): string => `${sized(name)}\x08${sized(value)}`;
const hello = `\x65\0\0\0\x01\0\0${string('version', '2.0')}${sized('max-frame-size')}\x03\xfc\xf0\x06${string('capabilities', '')}`;
const deny = `\x01\x03\x02${string('action', 'deny')}`;
/** The type and flags of a NOTIFY frame, then the ids of its stream and of itself. */
const notify = /^\x03.{4}((?:[\0-\xef]|[\xf0-\xff][\x80-\xff]*[\0-\x7f]){2})/s;

function answerTo(frame: string): string | undefined {
  if (frame.startsWith('\x01')) return hello;
  const ids = notify.exec(frame)?.[1];
  if (ids === undefined || frame.includes('crash')) return undefined;
  return `\x67\0\0\0\x01${ids}${frame.includes('attack') ? deny : ''}`;
}

/** Stands in for a firewall's agent on HAProxy's protocol SPOP. It denies requests with the word "attack" and fails for "crash". */
export function wafAgent(): Promise<number> {
  const server = createServer((socket) => {
    let unread = Buffer.alloc(0);
    socket
      .on('error', () => undefined)
      .on('data', (data: Buffer) => {
        unread = Buffer.concat([unread, data]);
        if (unread.length < 4 || unread.length < 4 + unread.readUInt32BE()) return;
        const answer = answerTo(unread.toString('latin1', 4));
        unread = Buffer.alloc(0);
        if (answer === undefined) socket.destroy();
        else socket.write(`\0\0\0${sized(answer)}`, 'latin1');
      });
  });
  return listening(server);
}
