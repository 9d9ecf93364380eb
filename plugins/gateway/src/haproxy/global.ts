import type { TemplateGlobal } from '@haptic/core/contract';
import { lastResult, NONE, perStore } from '@haptic/collections';
import type { MapEntry } from '@haptic/routing';
import type { Sockets } from '../gateways/sockets.ts';
import type { Model, ModelReader } from '../model.ts';
import { longestSilence } from '../settings.ts';
import { connectionPorts, plainPorts } from './ports.ts';
import { StreamLists } from './streams.ts';

const members = [
  { name: 'plainPorts', doc: 'Ports for HTTP: `{key, binds}` each.' },
  {
    name: 'ports',
    doc: 'Ports for HTTPS, TLS and TCP: `{key, binds, isStream, isTls, https, terminated, clients, objects}` each.',
  },
  { name: 'mayResume', doc: 'By key, whether a port may have session tickets: it checks no clients.' },
  { name: 'certificates', doc: 'The certificates of all ports: `{name, secret}` each.' },
  { name: 'grpcPorts', doc: 'Entries of gateway-grpc.map.' },
  { name: 'streams', doc: 'Entries of gateway-streams.map.' },
  {
    name: 'backends',
    doc: 'Backends of TLSRoutes and TCPRoutes: `{name, servers, authorities, certificates, objects}` each.',
  },
  { name: 'udp', doc: 'Ports of UDPRoutes: `{address, port, targets}` each.' },
];

export function gatewayGlobal(reader: ModelReader): TemplateGlobal {
  const builderOf = perStore(() => new GlobalBuilder());
  return {
    name: 'gateway',
    doc: 'The ports of Gateways, and their routes for connections. Routes for requests are in `routing`.',
    members,
    build(input) {
      const model = reader.read(input);
      return model
        ? builderOf(input.view).build(model)
        : Object.fromEntries(members.map(({ name }) => [name, []]));
    },
  };
}

class GlobalBuilder {
  readonly #streams = new StreamLists();
  readonly #ports = lastResult(portMembers);
  readonly #grpcEntries = lastResult((ports: readonly string[], silence: number): readonly MapEntry[] =>
    ports.map((key) => ({ key, value: String(silence), objects: NONE })),
  );

  build({ topology, streams, grpcPorts }: Model): object {
    return {
      plainPorts: plainPorts(topology),
      grpcPorts: this.#grpcEntries(grpcPorts, longestSilence(topology.settings)),
      ...this.#ports(topology.sockets),
      ...this.#streams.read(streams, topology),
    };
  }
}

function portMembers(sockets: Sockets): object {
  const ports = connectionPorts(sockets);
  const lines = ports.flatMap(({ https, terminated }) => https.concat(terminated));
  return {
    ports,
    certificates: [...new Map(lines.map(({ name, file }) => [name, file])).values()],
    mayResume: Object.fromEntries(ports.map(({ key, clients }) => [key, !clients])),
  };
}
