/** v1 Endpoints: the predecessor of EndpointSlices. */
import type { IEndpoints } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label, dns1123Subdomain, portNumber, qualifiedName } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { endpointIp, ipWarnings, looseIp } from './ip-rules.js';

type Endpoints = Omit<IEndpoints, 'metadata'> & KubeObject;
type Subset = NonNullable<IEndpoints['subsets']>[number];
/** Any field may be missing. */
type Address = Partial<NonNullable<Subset['addresses']>[number]>;
type Port = NonNullable<Subset['ports']>[number];

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const PROTOCOLS = ['SCTP', 'TCP', 'UDP'];
const SHOWN_MAX = 3;
const MANAGED_BY = 'endpoints.kubernetes.io/managed-by';
const LISTS = ['addresses', 'notReadyAddresses'] as const;

function checkAddress(errors: FieldError[], { ip = '', hostname, nodeName }: Address, path: string): void {
  pushInvalid(errors, `${path}.ip`, ip, looseIp(ip));
  if (hostname) pushInvalid(errors, `${path}.hostname`, hostname, dns1123Label(hostname));
  if (nodeName !== undefined) pushInvalid(errors, `${path}.nodeName`, nodeName, dns1123Subdomain(nodeName));
  pushInvalid(errors, `${path}.ip`, ip, endpointIp(ip));
}

function checkPort(errors: FieldError[], port: Port, needsName: boolean, path: string): void {
  const { name = '', protocol, appProtocol } = port;
  if (name) pushInvalid(errors, `${path}.name`, name, dns1123Label(name));
  else if (needsName) errors.push(required(`${path}.name`));
  pushInvalid(errors, `${path}.port`, port.port ?? 0, portNumber(port.port ?? 0));
  if (!protocol) errors.push(required(`${path}.protocol`));
  else if (!PROTOCOLS.includes(protocol)) errors.push(notSupported(`${path}.protocol`, protocol, PROTOCOLS));
  if (appProtocol !== undefined) pushInvalid(errors, `${path}.appProtocol`, appProtocol, qualifiedName(appProtocol));
}

function validate({ metadata, subsets = [] }: Endpoints): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  for (const [i, subset] of subsets.entries()) {
    const path = `subsets[${i}]`;
    if (LISTS.every((list) => !subset[list]?.length)) {
      errors.push(required(path, 'must specify `addresses` or `notReadyAddresses`'));
    }
    for (const list of LISTS) {
      for (const [j, address] of (subset[list] ?? []).entries()) checkAddress(errors, address, `${path}.${list}[${j}]`);
    }
    const { ports = [] } = subset;
    for (const [j, port] of ports.entries()) checkPort(errors, port, ports.length > 1, `${path}.ports[${j}]`);
  }
  return errors;
}

function warningsOf({ metadata, subsets = [] }: Endpoints): string[] {
  if (metadata.labels?.[MANAGED_BY] === 'endpoint-controller') return [];
  return subsets.flatMap((subset, i) =>
    LISTS.flatMap((list) =>
      (subset[list] ?? []).flatMap(({ ip = '' }: Address, j) => ipWarnings(`subsets[${i}].${list}[${j}].ip`, ip)),
    ),
  );
}

const withPort = (ip: string, port: number) => (ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`);

function shown(subsets: readonly Subset[]): string {
  const all = subsets.flatMap(({ addresses = [], ports = [] }) => {
    const ips = addresses.map(({ ip = '' }: Address) => ip);
    return ports.length === 0 ? ips : ports.flatMap(({ port }) => ips.map((ip) => withPort(ip, port)));
  });
  const first = all.slice(0, SHOWN_MAX).join(',');
  if (subsets.length === 0) return '<none>';
  return all.length > SHOWN_MAX ? `${first} + ${all.length - SHOWN_MAX} more...` : first;
}

export const endpoints = defineKind<Endpoints>({
  group: '',
  version: 'v1',
  kind: 'Endpoints',
  plural: 'endpoints',
  shortNames: ['ep'],
  schema: 'io.k8s.api.core.v1.Endpoints',
  createOnUpdate: true,
  deprecation: 'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice',
  applyDefaults({ subsets = [] }: Endpoints) {
    for (const { ports = [] } of subsets) for (const port of ports) port.protocol ||= 'TCP';
  },
  validate,
  warningsOf,
  columns: [NAME_COLUMN, column('Endpoints', 'The ready addresses, with each port.'), AGE_COLUMN],
  cells: (object: Endpoints, nowMs) => [object.metadata.name, shown(object.subsets ?? []), ageCell(object, nowMs)],
});
