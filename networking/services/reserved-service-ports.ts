/** Takes the node ports that Troupe has reserved out of a Service, and lists what its owner must be told. Pure. */
import type { ServiceItem } from '../../schemas/messages/service-feeds.js';
import { type NodeNetworkContext, portText } from './frontends.js';
import { asNodePort, onLocalhost } from './node-network-condition.js';

interface CheckedService {
  readonly service: ServiceItem;
  /** Entries for the node's condition. */
  readonly withheld: readonly string[];
}

/** A node port is reserved only if an administrator has put one of Troupe's servers into their range. */
export function withoutReservedPorts(service: ServiceItem, node: NodeNetworkContext): CheckedService {
  const { reserved, addresses, isOnLocalhost } = node;
  if (!reserved || service.type === 'ClusterIP') return { service, withheld: [] };
  const owners = addresses.map((address) => reserved.at(address));
  const reservedNodePorts = new Set(nodePortsOf(service).filter((port) => owners.some((ports) => ports.has(port))));
  const local = isOnLocalhost?.(service) ? localhostPortsOf(service) : [];
  const withheld = [
    ...Array.from(reservedNodePorts, asNodePort),
    ...local.filter((port) => reserved.ownerOnLocalhost(port)).map((port) => onLocalhost(`${port}/TCP`)),
  ];
  return { service: reservedNodePorts.size > 0 ? withoutNodePorts(service, reservedNodePorts) : service, withheld };
}

/** Returns every entry that a node could report about the Service. */
export const possibleWithheldPorts = (service: ServiceItem): string[] => [
  ...nodePortsOf(service).map(asNodePort),
  ...localhostPortsOf(service).map((port) => onLocalhost(`${port}/TCP`)),
];

const nodePortsOf = ({ ports, healthCheckNodePort }: ServiceItem): string[] => [
  ...ports.flatMap(({ nodePort, protocol }) => (nodePort ? portText({ port: nodePort, protocol }) : [])),
  ...(healthCheckNodePort ? [`${healthCheckNodePort}/TCP`] : []),
];

const localhostPortsOf = ({ type, ports }: ServiceItem): number[] =>
  ports
    .filter(({ protocol }) => protocol === 'TCP')
    .flatMap(({ port, nodePort }) => [...(type === 'LoadBalancer' ? [port] : []), ...(nodePort ? [nodePort] : [])]);

function withoutNodePorts(service: ServiceItem, removed: ReadonlySet<string>): ServiceItem {
  const ports = service.ports.map((port) =>
    removed.has(`${port.nodePort}/${port.protocol}`) ? { ...port, nodePort: undefined } : port,
  );
  const hasHealthCheck = !removed.has(`${service.healthCheckNodePort}/TCP`);
  return { ...service, ports, healthCheckNodePort: hasHealthCheck ? service.healthCheckNodePort : undefined };
}
