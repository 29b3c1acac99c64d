/** The rules for moving a control-plane node to another IP address. Pure. */
import {
  type Fleet,
  formatOf,
  hasFailoverManagers,
  localControlPlaneNode,
  type VirtualIp,
} from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { findExcludingPeer } from '../supervisor/peer-reports.js';
import { controlPlaneOf, isFixedPrimary } from '../maintenance/quorum-rules.js';
import { describeReturn } from '../state/exclusion.js';

export interface AddressChange {
  readonly address: string;
  /** New virtual IPs, for a move to another subnet. */
  readonly storeAddress?: string | undefined;
  readonly apiAddress?: string | undefined;
}

/** Returns whether an address is on the subnet of the node's new address. */
type SubnetTest = (address: string) => boolean;

export const withAddress = (fleet: Fleet, node: string, address: string): Fleet => ({
  ...fleet,
  revision: undefined, // The node sets it again when it has read the records.
  controlMachines: fleet.controlMachines.map((member) => (member.name === node ? { ...member, address } : member)),
});

/** The virtual IPs move to `device`, the interface that has the new address. */
export function withOwnAddress(fleet: Fleet, change: AddressChange, device: string): Fleet {
  const shared = (given: string | undefined, before: VirtualIp | undefined) => {
    const address = given ?? before?.address;
    return address === undefined ? undefined : { address, interface: device };
  };
  const moved: Fleet = {
    ...withAddress(fleet, fleet.machine, change.address),
    storeAddress: shared(change.storeAddress, fleet.storeAddress),
    apiAddress: shared(change.apiAddress, fleet.apiAddress),
    ...(change.storeAddress !== undefined && { storePort: undefined }),
  };
  return { ...moved, format: formatOf(moved) };
}

const sharedAddressesOf = ({ storeAddress, apiAddress }: Fleet): readonly string[] =>
  [storeAddress, apiAddress].flatMap((entry) => entry?.address ?? []);

/** Returns the cause and the fix if the move is not allowed. `peers` holds the other control-plane nodes' responses. */
export function findMoveProblem(
  fleet: Fleet,
  change: AddressChange,
  peers: ReadonlyMap<string, Fleet>,
  isOnSubnet: SubnetTest,
): string | undefined {
  const { machine, controlMachines } = fleet;
  const { address } = change;
  const given = [change.storeAddress, change.apiAddress].flatMap((entry) => entry ?? []);
  const shared = sharedAddressesOf(withOwnAddress(fleet, change, ''));
  const owner = controlMachines.find((member) => member.address === address && member.name !== machine);
  if (address.startsWith('127.')) return 'other machines cannot reach a loopback address. Specify another one';
  if (owner) return `that is the address of ${owner.name}. Specify another one`;
  if (new Set([address, ...shared]).size <= shared.length)
    return "the node's address, the store address and the API address must all differ";
  if (given.length > 0 && controlMachines.length > 1)
    return 'virtual IPs can be changed only while the cluster has one control-plane node';
  const ahead = findExcludingPeer(fleet, peers);
  if (ahead !== undefined) return `${ahead} reports that this node was replaced or removed. Run ${describeReturn()}`;
  const recover = `\`${commandLine('store', ['recover', '--address', address])}\``;
  const outside = (hasFailoverManagers(fleet) ? shared : given).find((entry) => !isOnSubnet(entry));
  if (outside !== undefined) {
    const fix = hasFailoverManagers(fleet)
      ? `Stay on that subnet, or, if all nodes have moved, run ${recover} on one and join the others again`
      : 'Choose a free address there';
    return `the virtual IP ${outside} is not on the subnet of ${address}. ${fix}`;
  }
  if (peers.size > 0 || isFixedPrimary(machine, controlPlaneOf(fleet))) return undefined;
  const first = commandLine('change-address', ['ADDRESS', '--node', controlMachines[0]!.name]);
  const fix = hasFailoverManagers(fleet) ? `run ${recover} here and join them again` : `run \`${first}\` here first`;
  return `no other control-plane node answers. Start them, or, if they have moved too, ${fix}`;
}

/** What the operator must still do after the move. `fleet` has the new address. */
export function formatMoveInstructions(fleet: Fleet, kubeconfig: string, isOnSubnet: SubnetTest): string {
  const { machine, ports, apiAddress } = fleet;
  const { address } = localControlPlaneNode(fleet)!;
  const others = isFixedPrimary(machine, controlPlaneOf(fleet))
    ? `On every other machine that has lost contact with the cluster, run:\n\n  ${commandLine('change-address', [address, '--node', machine])}`
    : 'The other machines learn the new address automatically.';
  const kubeconfigs =
    hasFailoverManagers(fleet) && apiAddress
      ? `Kubeconfigs that use the virtual IP ${apiAddress.address} need no change.`
      : `${kubeconfig} is up to date. Copy it again, or change the server in existing kubeconfigs:\n\n  kubectl config set-cluster ${fleet.cluster} --server https://${address}:${ports.api}`;
  const outside = sharedAddressesOf(fleet).filter((entry) => !isOnSubnet(entry));
  const flags = [address, '--store-address', 'ADDRESS', '--api-address', 'ADDRESS'];
  const shared = `The new subnet does not contain ${outside.join(' and ')}. Before you add control-plane nodes, run:\n\n  ${commandLine('change-address', flags)}`;
  const paragraphs = [
    `${machine} now runs at ${address}.`,
    others,
    kubeconfigs,
    ...(outside.length > 0 ? [shared] : []),
  ];
  return `\n${paragraphs.join('\n\n')}\n`;
}
