/** Validates what a member publishes about its Services, because other members turn it into objects and connections. */
import { parseGatewayAddress } from '../multicluster/gateway-address.js';
import { serviceLimits } from '../multicluster/multicluster-service.js';
import { parseIpRange } from '../go/ip-address.js';
import { endpointIp } from '../kinds/networking/ip-rules.js';
import { dns1123Label, labelValue, type NameRule, qualifiedName } from '../meta/names.js';
import { type Check, list, object, oneOf, optional, refuse, text } from './message-checks.js';

const AFFINITY_SECONDS_MAX = 86_400;
const PORT_MAX = 65_535;

const named =
  (rule: NameRule): Check =>
  (value, path) => {
    const [problem] = typeof value === 'string' && value.length <= 512 ? rule(value) : ['must be a short string'];
    return problem === undefined ? value : refuse(path, problem);
  };

const upTo =
  (max: number): Check =>
  (value, path) =>
    Number.isInteger(value) && (value as number) >= 1 && (value as number) <= max
      ? value
      : refuse(path, `must be between 1 and ${max}`);

const within =
  (charsMax: number, check: Check): Check =>
  (value, path) => {
    const checked = check(value, path);
    return JSON.stringify(checked).length <= charsMax ? checked : refuse(path, `exceeds ${charsMax} characters`);
  };

const mapOf = (item: Check): Check =>
  within(serviceLimits.metadataCharsMax, (value, path) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) refuse(path, 'must be an object');
    const entries = Object.entries(value).map(([key, one]) => {
      named(qualifiedName)(key, `${path}: a key's`);
      if (/(^|\.)troupe\.dev\//.test(key)) refuse(`${path}[${key}]`, 'is reserved');
      return [key, item(one, `${path}[${key}]`)];
    });
    return Object.fromEntries(entries);
  });

const label = named(dns1123Label);
const digest = text(/^[-\w]*$/, 64);
const family = oneOf('IPv4', 'IPv6');

const ports = list(
  object({
    name: named((name) => (name === '' ? [] : dns1123Label(name))),
    protocol: oneOf('TCP', 'UDP', 'SCTP'),
    port: upTo(PORT_MAX),
    appProtocol: optional(named(qualifiedName)),
  }),
  serviceLimits.portsMax,
);

const endpoint = object({ address: named(endpointIp), hostname: optional(label) });
const slice = object({ id: label, addressType: family, ports, endpoints: list(endpoint, serviceLimits.endpointsMax) });

/** An agent also checks its own exports, so that an invalid one never blocks the others. */
export const checkExport: Check = object({
  namespace: label,
  name: label,
  createdAt: text(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/, 20),
  type: oneOf('ClusterSetIP', 'Headless'),
  ports,
  ipFamilies: list(family, 2),
  affinitySeconds: optional(upTo(AFFINITY_SECONDS_MAX)),
  internalTrafficPolicy: optional(oneOf('Cluster', 'Local')),
  trafficDistribution: optional(named(qualifiedName)),
  labels: optional(mapOf(named(labelValue))),
  annotations: optional(mapOf(text(/^/, serviceLimits.metadataCharsMax))),
  slices: optional(list(slice, serviceLimits.slicesMax)),
});

const gatewayAddress = named((address) => (parseGatewayAddress(address) ? [] : ['must be a remote HOST:PORT']));
const podRange = named((range) => (parseIpRange(range) ? [] : ['must be a CIDR']));

export const checkMemberServices: Check = object({
  exports: within(serviceLimits.exportCharsMax, list(checkExport, serviceLimits.exportsMax)),
  gateway: optional(object({ fingerprint: digest, addresses: list(gatewayAddress, serviceLimits.addressesMax) })),
  podRanges: optional(list(podRange, serviceLimits.podRangesMax)),
});

const scope = object({
  namespaces: list(label, serviceLimits.namespacesMax),
  known: list(label, serviceLimits.peersMax),
  isExporting: (value) => value === true,
});

export const checkServiceSync: Check = object({
  position: digest,
  record: optional(object({ digest, value: checkMemberServices })),
  scope: optional(object({ digest, value: scope })),
});
