import type { TemplateGlobal } from '@haptic/core/contract';
import type { Model, ModelReader } from '../model.ts';
import { connectionPorts, plainPorts } from './ports.ts';
import { streamBackends, streamEntries, udpForwards, winners } from './streams.ts';

const members = [
  { name: 'plainPorts', doc: 'Ports for HTTP: `{key, binds}` each.' },
  {
    name: 'ports',
    doc: 'Ports for HTTPS, TLS and TCP: `{key, binds, isStream, isTls, https, terminated, clients, objects}` each.',
  },
  { name: 'mayResume', doc: 'By key, whether a port may have session tickets: it checks no clients.' },
  { name: 'streams', doc: 'Entries of gateway-streams.map.' },
  {
    name: 'backends',
    doc: 'Backends of TLSRoutes and TCPRoutes: `{name, servers, authorities, certificates, objects}` each.',
  },
  { name: 'udp', doc: 'Ports of UDPRoutes: `{address, port, targets}` each.' },
];

export function gatewayGlobal(reader: ModelReader): TemplateGlobal {
  return {
    name: 'gateway',
    doc: 'The ports of Gateways, and their routes for connections. Routes for requests are in `routing`.',
    members,
    build(input) {
      const model = reader.read(input);
      return model ? build(model) : Object.fromEntries(members.map(({ name }) => [name, []]));
    },
  };
}

function build({ topology, streams }: Model): object {
  const { udp = [], tcp = [] } = Object.groupBy(winners(streams), ({ port }) =>
    port.transport === 'udp' ? 'udp' : 'tcp',
  );
  const ports = connectionPorts(topology);
  return {
    plainPorts: plainPorts(topology),
    ports,
    mayResume: Object.fromEntries(ports.map(({ key, clients }) => [key, !clients])),
    streams: streamEntries(tcp, topology),
    backends: streamBackends(tcp, topology),
    udp: udpForwards(udp, topology),
  };
}
