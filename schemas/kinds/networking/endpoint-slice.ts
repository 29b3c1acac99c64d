/** discovery.k8s.io/v1 EndpointSlice. */
import type { IEndpointSlice } from '../../api/discovery-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import {
  duplicate,
  IMMUTABLE,
  invalid,
  notSupported,
  pushInvalid,
  required,
  tooMany,
} from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label, dns1123Subdomain, labelValue, type NameRule, qualifiedName } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { canonicalIp, endpointIp, familyOf, ipWarnings, looseIp } from './ip-rules.js';

export type EndpointSlice = Omit<IEndpointSlice, 'metadata'> & KubeObject;
type Endpoint = NonNullable<EndpointSlice['endpoints']>[number];

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const ADDRESS_TYPES = ['FQDN', 'IPv4', 'IPv6'];
const PROTOCOLS = ['SCTP', 'TCP', 'UDP'];
const ENDPOINTS_MAX = 1_000;
const ADDRESSES_MAX = 100;
const PORTS_MAX = 20_000;
const HINTS_MAX = 8;
const SHOWN_MAX = 3;
const MANAGED_BY = 'endpointslice.kubernetes.io/managed-by';
const CONTROLLERS = ['endpointslice-controller.k8s.io', 'endpointslicemirroring-controller.k8s.io'];

function checkPorts(errors: FieldError[], ports: NonNullable<EndpointSlice['ports']>): void {
  if (ports.length > PORTS_MAX) {
    errors.push(tooMany('ports', ports.length, PORTS_MAX));
    return;
  }
  const names = new Set<string>();
  for (const [i, { name = '', protocol, appProtocol }] of ports.entries()) {
    const path = `ports[${i}]`;
    if (name) pushInvalid(errors, `${path}.name`, name, dns1123Label(name));
    if (names.has(name)) errors.push(duplicate(`${path}.name`, name));
    names.add(name);
    if (protocol === undefined) errors.push(required(`${path}.protocol`));
    else if (!PROTOCOLS.includes(protocol)) errors.push(notSupported(`${path}.protocol`, protocol, PROTOCOLS));
    if (appProtocol !== undefined) pushInvalid(errors, `${path}.appProtocol`, appProtocol, qualifiedName(appProtocol));
  }
}

function checkIp(errors: FieldError[], type: string, address: string, path: string, index: number): void {
  const messages = type === 'IPv6' ? canonicalIp(address) : looseIp(address);
  pushInvalid(errors, `${path}[${index}]`, address, messages);
  if (messages.length > 0) return;
  if (familyOf(address) !== type) errors.push(invalid(path, address, `must be an ${type} address`));
  pushInvalid(errors, `${path}[${index}]`, address, endpointIp(address));
}

function checkDomain(errors: FieldError[], address: string, path: string): void {
  const name = address.endsWith('.') ? address.slice(0, -1) : address;
  const messages = dns1123Subdomain(name);
  if (address === '') errors.push(required(path));
  else if (messages.length > 0) errors.push(invalid(path, name, messages.join(',')));
  else if (!name.includes('.')) {
    errors.push(invalid(path, name, 'should be a domain with at least two segments separated by dots'));
  } else {
    const bad = name.split('.').find((label) => dns1123Label(label).length > 0);
    if (bad !== undefined) errors.push(invalid(path, bad, dns1123Label(bad).join(',')));
  }
}

function checkHints(errors: FieldError[], hints: readonly { name?: string }[], rule: NameRule, path: string): boolean {
  if (hints.length > HINTS_MAX) {
    errors.push(tooMany(path, hints.length, HINTS_MAX));
    return false;
  }
  const names = new Set<string>();
  for (const [i, { name = '' }] of hints.entries()) {
    if (names.has(name)) errors.push(duplicate(`${path}[${i}].name`, name));
    names.add(name);
    pushInvalid(errors, `${path}[${i}].name`, name, rule(name));
  }
  return true;
}

function checkEndpoint(errors: FieldError[], endpoint: Partial<Endpoint>, type: string, path: string): void {
  const { addresses = [], nodeName, hostname, hints } = endpoint;
  const listPath = `${path}.addresses`;
  if (addresses.length === 0) errors.push(required(listPath));
  if (addresses.length > ADDRESSES_MAX) errors.push(tooMany(listPath, addresses.length, ADDRESSES_MAX));
  for (const [i, address] of addresses.entries()) {
    if (type === 'FQDN') checkDomain(errors, address, `${listPath}[${i}]`);
    else if (ADDRESS_TYPES.includes(type)) checkIp(errors, type, address, listPath, i);
  }
  if (nodeName !== undefined) pushInvalid(errors, `${path}.nodeName`, nodeName, dns1123Subdomain(nodeName));
  if (hostname !== undefined) pushInvalid(errors, `${path}.hostname`, hostname, dns1123Label(hostname));
  if (!hints) return;
  if (!checkHints(errors, hints.forZones ?? [], labelValue, `${path}.hints.forZones`)) return;
  checkHints(errors, hints.forNodes ?? [], dns1123Subdomain, `${path}.hints.forNodes`);
}

function validate({ metadata, addressType, ports, endpoints }: EndpointSlice): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  if (!addressType) errors.push(required('addressType'));
  else if (!ADDRESS_TYPES.includes(addressType)) {
    errors.push(notSupported('addressType', addressType, ADDRESS_TYPES));
  }
  checkPorts(errors, ports ?? []);
  const list = endpoints ?? [];
  if (list.length > ENDPOINTS_MAX) errors.push(tooMany('endpoints', list.length, ENDPOINTS_MAX));
  else for (const [i, endpoint] of list.entries()) checkEndpoint(errors, endpoint, addressType, `endpoints[${i}]`);
  return errors;
}

/** `deprecatedTopology` belongs to the beta version; v1 has dedicated fields instead. */
function dropTopology({ endpoints }: EndpointSlice): void {
  for (const endpoint of endpoints ?? []) if (endpoint.deprecatedTopology) delete endpoint.deprecatedTopology;
}

function warningsOf(slice: EndpointSlice, previous: EndpointSlice | undefined): string[] {
  const isNamed = slice.addressType === 'FQDN' && !previous;
  const warnings = isNamed ? ['spec.addressType: FQDN endpoints are deprecated'] : [];
  if (CONTROLLERS.includes(slice.metadata.labels?.[MANAGED_BY] ?? '')) return warnings;
  for (const [i, { addresses }] of (slice.endpoints ?? []).entries()) {
    for (const [j, ip] of (addresses ?? []).entries())
      warnings.push(...ipWarnings(`endpoints[${i}].addresses[${j}]`, ip));
  }
  return warnings;
}

function shown(list: readonly string[]): string {
  const first = list.slice(0, SHOWN_MAX).join(',');
  return list.length > SHOWN_MAX ? `${first} + ${list.length - SHOWN_MAX} more...` : first || '<unset>';
}

export const endpointSlice = defineKind<EndpointSlice>({
  group: 'discovery.k8s.io',
  version: 'v1',
  kind: 'EndpointSlice',
  plural: 'endpointslices',
  schema: 'io.k8s.api.discovery.v1.EndpointSlice',
  hasGeneration: true,
  applyDefaults({ ports }: EndpointSlice) {
    for (const port of ports ?? []) {
      port.name ??= '';
      port.protocol ??= 'TCP';
    }
  },
  prepareForCreate: dropTopology,
  prepareForUpdate(next: EndpointSlice, previous: EndpointSlice) {
    dropTopology(next);
    // A label change increases the generation, because labels assign the slice to its Service.
    const isRelabelled = !deepEqual(next.metadata.labels ?? {}, previous.metadata.labels ?? {});
    if (isRelabelled) next.metadata.generation = (previous.metadata.generation ?? 0) + 1;
  },
  validate,
  validateUpdate({ addressType }: EndpointSlice, previous: EndpointSlice) {
    return addressType === previous.addressType ? [] : [invalid('addressType', addressType, IMMUTABLE)];
  },
  warningsOf,
  columns: [
    NAME_COLUMN,
    column('AddressType', 'The type of the addresses in the slice.'),
    column('Ports', 'The ports of each endpoint.'),
    column('Endpoints', 'The endpoint addresses.'),
    AGE_COLUMN,
  ],
  cells: (slice: EndpointSlice, nowMs) => [
    slice.metadata.name,
    slice.addressType,
    shown((slice.ports ?? []).map(({ port, name }) => String(port ?? name ?? '*'))),
    shown((slice.endpoints ?? []).flatMap(({ addresses }) => addresses ?? [])),
    ageCell(slice, nowMs),
  ],
});
