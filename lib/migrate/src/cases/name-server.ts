import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';

const A = 1;
const HEADER_BYTES = 12;

/** A DNS server on a loopback port. It answers questions for an IPv4 address with the result of `address`, except in `.invalid`. */
export async function startNameServer(address: () => string): Promise<Socket> {
  const socket = createSocket('udp4');
  socket.on('message', (query, { port, address: client }) => {
    // The question ends with its type and class, after a name that ends with an empty label.
    const end = query.indexOf(0, HEADER_BYTES) + 5;
    if (end < HEADER_BYTES || end > query.length) return;
    const exists = !query.includes('\x07invalid\0');
    const isAnswered = exists && query.readUInt16BE(end - 4) === A;
    const header = Buffer.from([0x81, exists ? 0x80 : 0x83, 0, 1, 0, Number(isAnswered), 0, 0, 0, 0]);
    // The answer record: a pointer to the question's name, type A, class IN, TTL 1 s.
    const record = Buffer.from([0xc0, HEADER_BYTES, 0, A, 0, 1, 0, 0, 0, 1, 0, 4]);
    const answer = isAnswered ? [record, Buffer.from(address().split('.').map(Number))] : [];
    const id = query.subarray(0, 2);
    socket.send(Buffer.concat([id, header, query.subarray(HEADER_BYTES, end), ...answer]), port, client);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return socket;
}
