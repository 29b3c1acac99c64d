/** The connections that control-plane nodes need to each other. Pure. */
import { type Fleet, hasFailoverManagers, supportsFailover } from '../../../schemas/fleet/machines.js';

export interface Destination {
  readonly address: string;
  readonly port: number;
  readonly purpose: string;
  /** Nothing listens here until failover is turned on. */
  readonly isForFailover?: boolean;
  /** A refusal proves that the packets arrive, because all nodes but the primary's refuse. */
  readonly mayRefuse?: boolean;
  readonly isVirtualIp?: boolean;
}

/** What a node accepts from another. A non-voting node has no servers, and uses only those that its hosts need. */
export function neededPorts(
  fleet: Fleet,
  address: string,
  kinds: { readonly fromVoter: boolean; readonly toVoter: boolean },
): readonly Destination[] {
  const { ports, storePort } = fleet;
  const at = (purpose: string, port: number): Destination => ({ address, port, purpose });
  const ofAll = [at('Kubernetes API', ports.api), at('joining', ports.join)];
  if (!kinds.toVoter) return ofAll;
  const store =
    storePort === undefined
      ? []
      : [{ ...at('store', storePort), isForFailover: true, mayRefuse: hasFailoverManagers(fleet) }];
  const forHosts = [...ofAll, at('NATS', ports.nats), at('Redis', ports.redis), ...store];
  if (!kinds.fromVoter) return forHosts;
  const etcd = supportsFailover(fleet) ? [at('etcd', ports.keeper), at('etcd peers', ports.keeper + 1)] : [];
  return [...forHosts, at('NATS routes', ports.natsRoutes), ...etcd.map((one) => ({ ...one, isForFailover: true }))];
}

export const virtualIpPorts = ({ storeAddress, apiAddress, ports }: Fleet): readonly Destination[] => [
  ...(storeAddress
    ? [{ address: storeAddress.address, port: ports.redis, purpose: '--store-address', isVirtualIp: true }]
    : []),
  ...(apiAddress
    ? [{ address: apiAddress.address, port: ports.api, purpose: '--api-address', isVirtualIp: true }]
    : []),
];

/** `from` and `to` are the machines' names. */
export function describeUnreachable(from: string, to: string, destination: Destination, cause: string): string {
  const { address, port, purpose, isVirtualIp } = destination;
  return isVirtualIp
    ? `${from} cannot reach the virtual IP ${address} (${purpose}) on ${to}, port ${port}: ${cause}. The network must deliver packets to addresses that move between machines, which most clouds do not: create the cluster without virtual IPs`
    : `${from} cannot reach ${to} at ${address}, port ${port}/TCP (${purpose}): ${cause}. Allow that port in the firewalls and security groups between them`;
}
