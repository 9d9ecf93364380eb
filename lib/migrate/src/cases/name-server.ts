import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import dns from 'dns-packet';

/** The response code for a name that does not exist. */
const NXDOMAIN = 3;

/** Undefined for a datagram that is no query. */
function responseTo(datagram: Buffer, address: () => string): Buffer | undefined {
  let query: dns.Packet;
  try {
    query = dns.decode(datagram);
  } catch {
    return undefined;
  }
  const [question] = query.questions ?? [];
  if (question === undefined) return undefined;
  const { name, type } = question;
  const exists = !/(?:^|\.)invalid$/.test(name);
  return dns.encode({
    type: 'response',
    id: query.id,
    flags: dns.RECURSION_DESIRED | dns.RECURSION_AVAILABLE | (exists ? 0 : NXDOMAIN),
    questions: [question],
    answers: exists && type === 'A' ? [{ type, name, ttl: 1, data: address() }] : [],
  });
}

/** A DNS server on a loopback port. It answers questions for an IPv4 address with the result of `address`, except in `.invalid`. */
export async function startNameServer(address: () => string): Promise<Socket> {
  const socket = createSocket('udp4');
  socket.on('message', (datagram, { port, address: client }) => {
    const response = responseTo(datagram, address);
    if (response !== undefined) socket.send(response, port, client);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return socket;
}
