/** The ports that a control-plane node needs its firewall to accept. Pure. */
import {
  ANYWHERE,
  type FirewallOwner,
  type FirewallRule,
  familyOf,
} from '../../node-agent/network/firewall/firewall-rule.js';
import { markOf } from '../../node-agent/network/machines/peer-routes.js';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import {
  controlPlaneAddress,
  type Fleet,
  localControlPlaneNode,
  supportsFailover,
} from '../../schemas/fleet/machines.js';

export const controlPlaneOwner = ({ clusterId }: Fleet): FirewallOwner => ({
  mark: markOf(clusterId),
  role: 'control-plane',
});

/** Users and joining machines can have any address. The store and the routes of NATS are open only to their peers. */
export function controlPlaneRules(fleet: Fleet, machines: readonly MachineRecord[]): readonly FirewallRule[] {
  const { ports, controlMachines, storeAddress, storePort, apiAddress } = fleet;
  const [own, voter] = [controlPlaneAddress(fleet), localControlPlaneNode(fleet)];
  if (own === undefined) return [];
  const open = (purpose: string, port: number, sources = [ANYWHERE[familyOf({ source: own })]]): FirewallRule[] =>
    sources.map((source) => ({ kind: 'port', purpose, source, protocol: 'TCP', port }));
  const forAll = [...open('API', ports.api), ...open('join', ports.join)];
  if (!voter) return forAll;
  const others = controlMachines.filter(({ name }) => name !== fleet.machine);
  // The kernel may choose a virtual IP as the source of a connection.
  const virtual = others.length > 0 ? [storeAddress, apiAddress].flatMap((one) => one ?? []) : [];
  const voters = [...others, ...virtual].map(({ address }) => address);
  const nonVoting = machines.flatMap((machine) => machine.nonVoting?.address ?? []);
  return [
    ...forAll,
    ...open('NATS', ports.nats),
    ...(voter.publicEndpoint ? open('public endpoint', voter.publicEndpoint.port) : []),
    ...open('NATS routes', ports.natsRoutes, voters),
    ...open('store', ports.redis, [...voters, ...nonVoting]),
    // Leased connections arrive at Redis's port. This one is open so that a join can test it.
    ...(storePort === undefined ? [] : open('store', storePort, [...voters, ...nonVoting])),
    ...(supportsFailover(fleet) ? [ports.keeper, ports.keeper + 1].flatMap((port) => open('etcd', port, voters)) : []),
  ];
}
