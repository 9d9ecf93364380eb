import { isIP } from 'node:net';
import { oneOf } from '@haptic/routing';
import { filtersOf } from './filters.ts';
import {
  anyText,
  areDistinct,
  dnsName,
  DOMAIN,
  fields,
  group,
  hostname,
  kind,
  listOf,
  name,
  namespace,
  options,
  port,
  reference,
  text,
  textsByName,
  tolerated,
  typedReference,
  union,
} from './values.ts';

const selector = fields({
  matchLabels: textsByName(anyText),
  matchExpressions: listOf(
    fields({ key: anyText, operator: anyText, values: listOf(anyText) }, 'key', 'operator'),
  ),
});
const namespaces = (...from: readonly string[]) =>
  fields({ from: oneOf(['All', 'Selector', 'Same', ...from]), selector });

const secretRef = fields(reference, 'name');

const listener = fields(
  {
    name: dnsName,
    port,
    protocol: text(1, 255, /^(?:[a-z0-9.-]+\/)?[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$/i, 'a protocol such as HTTP'),
    hostname,
    tls: fields({
      mode: oneOf(['Terminate', 'Passthrough']),
      certificateRefs: listOf(secretRef, 64),
      options,
    }).refine(
      ({ mode, certificateRefs = [], options = {} }) =>
        mode === 'Passthrough' || certificateRefs.length + Object.keys(options).length > 0,
      tolerated('expected certificateRefs'),
    ),
    allowedRoutes: fields({ kinds: listOf(fields({ group, kind }, 'kind'), 8), namespaces: namespaces() }),
    filters: fields({ requests: filtersOf(['ExternalAuth', 'ExtensionRef']) }),
  },
  'name',
  'port',
  'protocol',
)
  .refine(
    ({ protocol, tls }) => !tls || !['HTTP', 'TCP', 'UDP'].includes(protocol),
    'tls needs the protocol HTTPS or TLS',
  )
  .refine(
    ({ protocol, hostname }) => !hostname || !['TCP', 'UDP'].includes(protocol),
    'TCP and UDP have no hostname',
  )
  // The status refuses the listener for these, and the other listeners are served.
  .refine(
    ({ protocol, tls }) => protocol !== 'HTTPS' || tls?.mode !== 'Passthrough',
    tolerated('Passthrough needs the protocol TLS'),
  )
  .refine(({ protocol, tls }) => protocol !== 'TLS' || tls, tolerated('the protocol TLS needs tls'))
  .refine(
    ({ protocol, filters }) => !filters || protocol.startsWith('HTTP'),
    tolerated('filters need the protocol HTTP or HTTPS'),
  );

const listeners = listOf(listener, 64, 1)
  .refine((all) => areDistinct(all.map((one) => one.name)), 'expected each name once')
  .refine(
    (all) => areDistinct(all.map((one) => [one.port, one.protocol, one.hostname].join())),
    tolerated('expected each combination of port, protocol and hostname once'),
  );

const clientCheck = fields({
  validation: fields(
    {
      caCertificateRefs: listOf(typedReference({ namespace }), 16, 1),
      mode: oneOf(['AllowValidOnly', 'AllowInsecureFallback']),
    },
    'caCertificateRefs',
  ),
});

const frontend = fields({
  default: clientCheck,
  perPort: listOf(fields({ port, tls: clientCheck }, 'port', 'tls'), 64).refine(
    (all) => areDistinct(all.map((one) => one.port)),
    'expected each port once',
  ),
}).refine((tls) => tls.default, tolerated('expected default, which may be {}'));

const address = fields({ type: text(1, 253), value: text(0, 253), routability: text(0, 253) }).refine(
  ({ type = 'IPAddress', value }) => type !== 'IPAddress' || value === undefined || isIP(value) !== 0,
  tolerated('expected an IP address'),
);

export const gateway = fields(
  {
    gatewayClassName: name,
    listeners,
    addresses: listOf(address, 16).refine(
      (all) => areDistinct(all.flatMap(({ value }) => value ?? [])),
      tolerated('expected each address once'),
    ),
    allowedListeners: fields({ namespaces: namespaces('None') }),
    defaultScope: oneOf(['All', 'None']),
    infrastructure: fields({
      labels: textsByName(text(0, 63, /^(?:(?:[a-z0-9][\w.-]*)?[a-z0-9])?$/i, 'the value of a label'), 8),
      annotations: options,
      parametersRef: typedReference({}),
    }),
    tls: fields({ backend: fields({ clientCertificateRef: secretRef }), frontend }),
  },
  'gatewayClassName',
  'listeners',
);

export const listenerSet = fields(
  { parentRef: fields(reference, 'name'), listeners },
  'parentRef',
  'listeners',
);

export const gatewayClass = fields(
  {
    controllerName: text(1, 253, new RegExp(`^${DOMAIN}/[\\w/.~%!$&'()*+,;=:-]+$`), 'a domain and a path'),
    description: text(0, 64),
    parametersRef: typedReference({ namespace }),
  },
  'controllerName',
);

export const referenceGrant = fields(
  {
    from: listOf(fields({ group, kind, namespace }, 'group', 'kind', 'namespace'), 16, 1),
    to: listOf(fields({ group, kind, name }, 'group', 'kind'), 16, 1),
  },
  'from',
  'to',
);

const subjectAltName = fields(
  { type: oneOf(['Hostname', 'URI']), hostname, uri: text(1, 253, /^[^:/?#]+:\/\//, 'an absolute URI') },
  'type',
).superRefine(union('type', { Hostname: 'hostname', URI: 'uri' }));

export const backendTlsPolicy = fields(
  {
    targetRefs: listOf(typedReference({ sectionName: dnsName }), 16, 1).refine(
      (all) => areDistinct(all.map((ref) => [ref.group, ref.kind, ref.name, ref.sectionName].join())),
      tolerated('expected each target once'),
    ),
    validation: fields(
      {
        hostname: dnsName,
        caCertificateRefs: listOf(typedReference({}), 8, 1),
        wellKnownCACertificates: text(1, 253, /^System$|\//, 'System'),
        subjectAltNames: listOf(subjectAltName, 5),
      },
      'hostname',
    ).refine(
      // Refused, the policy would leave its Service without TLS.
      (validation) => 'caCertificateRefs' in validation !== 'wellKnownCACertificates' in validation,
      tolerated('expected either caCertificateRefs or wellKnownCACertificates'),
    ),
    options,
  },
  'targetRefs',
  'validation',
);
