/** Publishes ports: as host ports of a single container, and through Services otherwise. */
import type { INetworkPolicyPort } from '../../schemas/api/networking-v1.js';
import { portName, portNumber, qualifiedName } from '../../schemas/meta/names.js';
import type { Container } from '../../schemas/meta/object.js';
import type { KeyPath, Port } from '../project.js';
import type { Manifest, PublishedPort } from './conversion.js';
import { isConfined, usesHostNetwork } from './networks.js';
import { hashOf } from '../../schemas/stacks/object-names.js';
import { manifestOf, nonEmpty, selectorOf, type ServiceScope } from './scope.js';

/** Each port is an entry in the pod and a rule on its node. */
const PORTS_MAX = 1_024;
/** For a port that has an address but no number: below the ranges of NodePorts and of outgoing connections. */
const DERIVED_PORTS = { first: 20_000, count: 10_000 };

export interface PlannedPort extends PublishedPort {
  readonly source: Port;
  readonly path: KeyPath;
}

const isProtocol = (text: string): text is PublishedPort['protocol'] => ['TCP', 'UDP', 'SCTP'].includes(text);
const isLoopback = (address = ''): boolean => address.startsWith('127.') || address === '::1';
const targetKey = ({ target, protocol }: PublishedPort): string => `${target}/${protocol}`;
const distinct = <T>(list: readonly T[], keyOf: (item: T) => string): T[] =>
  [...Map.groupBy(list, keyOf).values()].map(([first]) => first!);

/** Undefined for all addresses. */
const addressOf = ({ host_ip: address }: Port): string | undefined => (address === '0.0.0.0' ? undefined : address);

/** Whether another entry publishes the same on all addresses, as files for IPv4 and IPv6 do with `[::]`. */
const isCovered = (port: Port, all: readonly Port[]): boolean =>
  addressOf(port) !== undefined &&
  all.some(
    (other) =>
      !addressOf(other) && (['target', 'published', 'protocol'] as const).every((key) => other[key] === port[key]),
  );

/** Compose adds an override's entries to the earlier ones, although its author usually means to restrict the port. */
function dropCovered({ notices }: ServiceScope, { host_ip: address, published, target }: Port, path: KeyPath): [] {
  if (address !== '::') notices.warn('public-port', path, published ?? String(target));
  return [];
}

function planPort(scope: ServiceScope, source: Port, path: KeyPath): PlannedPort | undefined {
  const { service, mode, notices } = scope;
  const { target } = source;
  const protocol = source.protocol.toUpperCase();
  const published = Number(source.published?.split('-')[0] || 0);
  if (!isProtocol(protocol)) return notices.refuse('invalid-value', path, 'the protocol must be tcp, udp or sctp');
  if (portNumber(target).length > 0 || (published !== 0 && portNumber(published).length > 0))
    return notices.refuse('invalid-value', path, 'a port must be between 1 and 65535');
  const hostIP = addressOf(source);
  const port = { source, path, target, protocol };
  if (!published && !hostIP) return { ...port, via: 'NodePort' };

  const overlaps = mode.replicas > 1 || (service.deploy?.update_config?.order === 'start-first' && !hostIP);
  if (overlaps && source.mode !== 'host' && mode.kind !== 'DaemonSet')
    return hostIP ? notices.refuse('port-address', path) : { ...port, via: 'LoadBalancer', published };
  const hash = Number.parseInt(hashOf(`${scope.namespace} ${scope.name} ${target}`), 16);
  return {
    ...port,
    via: 'hostPort',
    published: published || DERIVED_PORTS.first + (hash % DERIVED_PORTS.count),
    hostIP,
  };
}

/** Server-side apply identifies a container's ports by number and protocol, so each can have one host port. */
function withoutSecondHostPorts({ notices }: ServiceScope, ports: readonly PlannedPort[]): PlannedPort[] {
  const first = new Map<string, PlannedPort>();
  return ports.flatMap((port): PlannedPort | [] => {
    if (port.via !== 'hostPort') return port;
    const earlier = first.get(targetKey(port));
    if (!earlier) first.set(targetKey(port), port);
    if (!earlier) return port;
    notices.warn(port.hostIP ? 'second-address' : 'second-port', port.path, targetKey(port));
    return port.hostIP ? [] : { ...port, via: 'LoadBalancer' };
  });
}

export function planPorts(scope: ServiceScope): PlannedPort[] {
  const { project, service, notices, at } = scope;
  const { ports = [] } = service;
  if (ports.length === 0) return [];
  if (usesHostNetwork(project, service))
    return notices.warn('not-applicable', at('ports'), "uses the host's network") ?? [];
  if (isConfined(scope))
    return notices.warn('not-applicable', at('ports'), 'has no network that reaches the host') ?? [];
  if (ports.length > PORTS_MAX) return notices.refuse('too-many', at('ports'), `${PORTS_MAX} published ports`) ?? [];

  const planned = ports.flatMap((port, i) =>
    isCovered(port, ports) ? dropCovered(scope, port, at('ports', i)) : (planPort(scope, port, at('ports', i)) ?? []),
  );
  const unique = distinct(planned, (port) => `${targetKey(port)} ${port.published} ${port.hostIP}`);
  const serviceNames = new Map<string, string>();
  return withoutSecondHostPorts(scope, unique).map((port) => {
    if (port.via === 'hostPort') return port;
    const suffix = port.via === 'NodePort' ? 'node-ports' : 'published';
    if (!serviceNames.has(suffix)) serviceNames.set(suffix, scope.names.take(`${scope.objectName}-${suffix}`));
    return { ...port, serviceName: serviceNames.get(suffix) };
  });
}

/** Services with placement constraints may publish the same host port on different nodes. */
export function checkPortConflicts(services: readonly { scope: ServiceScope; ports: readonly PlannedPort[] }[]): void {
  const owners = new Map<string, { name: string; hostIP: string | undefined }[]>();
  for (const { scope, ports } of services) {
    const isPlaced = Boolean(scope.service.deploy?.placement?.constraints?.length);
    for (const { via, published, protocol, hostIP, path } of scope.mode.replicas > 0 ? ports : []) {
      if (published === undefined) continue;
      const others = owners.get(`${published}/${protocol}`) ?? [];
      const owner = others.find((other) => !other.hostIP || !hostIP || other.hostIP === hostIP);
      if (owner && (owner.name === scope.name || !isPlaced || via !== 'hostPort'))
        scope.notices.refuse('port-conflict', path, owner.name);
      else owners.set(`${published}/${protocol}`, [...others, { name: scope.name, hostIP }]);
    }
  }
}

export function containerPortsOf(ports: readonly PlannedPort[]): Container['ports'] {
  const hostPortsFirst = ports.toSorted((a, b) => Number(b.via === 'hostPort') - Number(a.via === 'hostPort'));
  const names = new Set<string>();
  return nonEmpty(
    distinct(hostPortsFirst, targetKey).map(({ via, target, protocol, published, hostIP, source: { name = '' } }) => ({
      name: portName(name).length === 0 && !names.has(name) && names.add(name) ? name : undefined,
      containerPort: target,
      protocol,
      ...(via === 'hostPort' && { hostPort: published, hostIP }),
    })),
  );
}

/** The ports that every client may reach. One on a loopback address needs no rule, since its node is always allowed. */
export const openPortsOf = (ports: readonly PlannedPort[]): INetworkPolicyPort[] =>
  distinct(
    ports.filter(({ hostIP }) => !isLoopback(hostIP)),
    targetKey,
  ).map(({ target, protocol }) => ({ port: target, protocol }));

export function publishingServices(scope: ServiceScope, ports: readonly PlannedPort[]): Manifest[] {
  const groups = Map.groupBy(ports, ({ serviceName }) => serviceName);
  return [...groups].flatMap(([name, group]) => {
    if (name === undefined) return [];
    const type = group[0]!.via;
    const spec = {
      type,
      allocateLoadBalancerNodePorts: type === 'LoadBalancer' ? false : undefined,
      selector: selectorOf(scope),
      ports: group.map(({ target, protocol, published = target, source }) => ({
        name: `${protocol.toLowerCase()}-${published}`,
        port: published,
        targetPort: target,
        protocol,
        appProtocol: qualifiedName(source.app_protocol ?? '').length === 0 ? source.app_protocol : undefined,
      })),
    };
    return manifestOf(scope, 'Service', name, { spec });
  });
}
