/**
 * Answers a query for a cluster name, following the Kubernetes DNS-based service discovery specification and CoreDNS'
 * behavior. Pure.
 */
import { hostnameOfCopiedPod } from '../../schemas/federation/site-copies.js';
import { isIP, isIPv4 } from 'node:net';
import {
  type ClusterRecords,
  labelOf,
  type NamedEndpoint,
  type NamedPort,
  type NamedService,
} from './cluster-records.js';
import { recordTypes, responseCodes } from './message-format.js';
import type { DnsAnswer, DnsRecord } from './records.js';
import { addressOfReverse } from './reverse-names.js';

export interface Zone {
  /** `cluster.local` */
  readonly domain: string;
  /** The addresses of the cluster DNS itself. */
  readonly addresses: readonly string[];
  /** The version of the zone's specification, if it is not that of the cluster's own. */
  readonly schemaVersion?: string;
}

/** Clients are not notified of changes, so this bounds how stale their view can be. */
export const TTL_SECONDS = 5;
/** The version of the specification that is implemented. */
const SCHEMA_VERSION = '1.1.0';
const ALIASES_MAX = 8;
/** More than fit into a message. A Service has one for each pair of endpoint and port. */
const SRV_RECORDS_MAX = 10_000;

/** All records of a name, regardless of the query type. Undefined stands for a name that does not exist. */
interface NameRecords {
  readonly addresses: readonly string[];
  readonly services?: readonly { readonly port: number; readonly target: string; readonly address: string }[];
  readonly alias?: string;
  readonly others?: readonly DnsRecord[];
}

const noRecords: NameRecords = { addresses: [] };

/** Returns undefined for a name outside the cluster, which must be forwarded. */
export function answerOf(records: ClusterRecords, zone: Zone, name: string, type: number): DnsAnswer | undefined {
  const address = addressOfReverse(name);
  if (address !== undefined) return reverseAnswer(records, zone, name, address, type);
  if (name !== zone.domain && !name.endsWith(`.${zone.domain}`)) return undefined;
  const answers: DnsRecord[] = [];
  let found = lookUp(records, zone, name);
  let owner = name;
  while (found?.alias !== undefined && answers.length < ALIASES_MAX) {
    answers.push({ name: owner, type: 'CNAME', target: found.alias });
    owner = found.alias;
    if (type === recordTypes.CNAME) return { code: responseCodes.noError, answers };
    if (!owner.endsWith(`.${zone.domain}`)) return { code: responseCodes.noError, answers, externalTarget: owner };
    found = lookUp(records, zone, owner);
  }
  const result = found ? recordsOf(found, owner, type) : { answers: [] };
  answers.push(...result.answers);
  if (answers.length > 0) return { code: responseCodes.noError, answers, additionals: result.additionals };
  const code = found ? responseCodes.noError : responseCodes.nameError;
  return { code, answers, authority: [soaOf(records, zone)] };
}

function reverseAnswer(records: ClusterRecords, zone: Zone, name: string, address: string, type: number) {
  const targets = records.withAddress(address).flatMap((service) => {
    const full = fullName(service, zone);
    if (service.addresses.includes(address)) return [full];
    if (service.addresses.length > 0) return []; // Only endpoints of headless Services have PTR records.
    return service.endpoints.filter((end) => end.address === address).map((end) => `${labelOf(end)}.${full}`);
  });
  if (targets.length === 0) return undefined;
  const answers = [...new Set(targets)].map((target): DnsRecord => ({ name, type: 'PTR', target }));
  if (type === recordTypes.PTR) return { code: responseCodes.noError, answers };
  return { code: responseCodes.noError, answers: [], authority: [soaOf(records, zone)] };
}

function lookUp(records: ClusterRecords, zone: Zone, name: string): NameRecords | undefined {
  if (name === zone.domain) return { addresses: [], others: [soaOf(records, zone), serverOf(zone)] };
  const labels = name
    .slice(0, -zone.domain.length - 1)
    .split('.')
    .reverse();
  const [kind, namespace, service, ...below] = labels;
  if (kind === 'dns') return namespace === undefined ? noRecords : serverRecords(zone, labels);
  if (kind === 'dns-version' && labels.length === 1)
    return { addresses: [], others: [{ name, type: 'TXT', text: zone.schemaVersion ?? SCHEMA_VERSION }] };
  if (kind !== 'svc' && kind !== 'pod') return undefined;
  if (namespace === undefined) return noRecords;
  if (service === undefined) return records.hasNamespace(namespace) ? noRecords : undefined;
  if (kind === 'pod') return below.length === 0 && records.hasNamespace(namespace) ? podRecords(service) : undefined;
  const known = records.service(namespace, service);
  return known && serviceRecords(known, fullName(known, zone), below);
}

function serverRecords({ addresses }: Zone, labels: readonly string[]): NameRecords | undefined {
  return labels.length === 2 && labels[1] === 'ns' ? { addresses } : undefined;
}

/** Resolves a label such as `10-200-1-5`, whether or not the pod exists. IPv6 addresses use dashes for colons. */
function podRecords(label: string): NameRecords | undefined {
  const dotted = label.replaceAll('-', '.');
  const address = isIPv4(dotted) ? dotted : label.replaceAll('-', ':');
  return isIP(address) ? { addresses: [address] } : undefined;
}

/**
 * `below` holds the labels before the Service name, from right to left: none, an endpoint's name, or `_tcp`, `_http`.
 */
function serviceRecords(service: NamedService, full: string, below: readonly string[]): NameRecords | undefined {
  if (service.externalName !== undefined)
    return below.length === 0 && !isIP(service.externalName)
      ? { addresses: [], alias: service.externalName }
      : undefined;
  if (below.length > 2) return undefined;
  const relative = below.toReversed().join('.');
  const isInCluster = below.length === 2 && service.endpoints.some((end) => labelOf(end) === relative);
  const endLabel = below.length === 1 || isInCluster ? relative : undefined;
  const isForPort = below.length === 2 && !isInCluster;
  const isWanted = isForPort ? portFilter(below[0]!, below[1]!) : () => true;
  if (service.addresses.length > 0 && endLabel === undefined) {
    const ports = service.ports.filter(isWanted);
    if (ports.length === 0 && below.length > 0) return undefined;
    const services = ports.flatMap(({ port }) => service.addresses.map((address) => ({ port, address, target: full })));
    return { addresses: service.addresses, services };
  }
  // The pod of a StatefulSet's copy for a site is found by its own name too, not only by its hostname.
  const isExact = endLabel === undefined || service.endpoints.some((end) => labelOf(end) === endLabel);
  const label = isExact ? endLabel : hostnameOfCopiedPod(endLabel);
  const endpoints = service.endpoints.filter(
    (end) => (label === undefined || labelOf(end) === label) && (!isForPort || end.ports.some(isWanted)),
  );
  return endpoints.length > 0 ? endpointRecords(endpoints, full, isWanted) : undefined;
}

function endpointRecords(
  endpoints: readonly NamedEndpoint[],
  full: string,
  isWanted: (port: NamedPort) => boolean,
): NameRecords {
  let count = 0;
  return {
    addresses: [...new Set(endpoints.map(({ address }) => address))],
    services: endpoints.flatMap((end) => {
      const ports = count < SRV_RECORDS_MAX ? end.ports.filter(isWanted) : [];
      count += ports.length;
      return ports.map(({ port }) => ({ port, address: end.address, target: `${labelOf(end)}.${full}` }));
    }),
  };
}

/** RFC 2782 prefixes both labels with an underscore. Like CoreDNS, this also accepts them without. */
function portFilter(protocol: string, name: string): (port: NamedPort) => boolean {
  const [wantedProtocol, wantedName] = [protocol, name].map((label) => label.replace(/^_/, ''));
  return (port) => port.name === wantedName && port.protocol.toLowerCase() === wantedProtocol;
}

function recordsOf({ addresses, services = [], others = [] }: NameRecords, name: string, type: number) {
  const addressRecords = (owner: string, some: readonly string[]) =>
    some.map((address): DnsRecord => ({ name: owner, type: isIPv4(address) ? 'A' : 'AAAA', address }));
  if (type !== recordTypes.SRV) {
    const all = [...others, ...addressRecords(name, addresses)];
    return { answers: all.filter((record) => recordTypes[record.type] === type) };
  }
  const targets = new Map(services.map((service) => [`${service.port} ${service.target}`, service]));
  const weight = Math.max(1, Math.floor(100 / Math.max(1, targets.size)));
  const owned = new Map(services.map(({ address, target }) => [`${target} ${address}`, { address, target }]));
  return {
    answers: [...targets.values()].map(({ port, target }): DnsRecord => ({ name, type: 'SRV', weight, port, target })),
    additionals: [...owned.values()].flatMap(({ address, target }) => addressRecords(target, [address])),
  };
}

const fullName = ({ name, namespace }: NamedService, { domain }: Zone) => `${name}.${namespace}.svc.${domain}`;

const serverOf = ({ domain }: Zone): DnsRecord => ({ name: domain, type: 'NS', target: `ns.dns.${domain}` });

/** Returns the SOA record, which tells clients how long to cache a negative response. */
function soaOf({ serial }: ClusterRecords, { domain }: Zone): DnsRecord {
  return {
    name: domain,
    type: 'SOA',
    server: `ns.dns.${domain}`,
    mailbox: `hostmaster.${domain}`,
    serial,
    refreshSeconds: 7_200,
    retrySeconds: 1_800,
    expireSeconds: 86_400,
  };
}
