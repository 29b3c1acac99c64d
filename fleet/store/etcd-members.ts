/** Updates etcd membership when a control-plane node is replaced, is repaired or changes its address. */
import { waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
import { type Fleet, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { type FleetSource, createEtcdRegister } from '../failover/create-etcd-register.js';
import { etcdPeerUrl } from '../failover/server-settings.js';
import type { FleetDirectory } from '../state/fleet-directory.js';

/** etcd rejects membership changes until all members are connected, which may take a while after a previous change. */
const timeoutMs = 30_000;
const retryMs = 500;

interface EtcdMemberDependencies {
  readonly directory: FleetDirectory;
  readonly fleet: () => Fleet;
  readonly clock: Clock;
}

export const toFleetSource = (directory: FleetDirectory, fleet: () => Fleet = () => directory.read()): FleetSource => ({
  get fleet() {
    return fleet();
  },
  secret: (name) => directory.secret(name),
});

/**
 * Adds the machine's etcd member and removes members that are no longer control-plane nodes. Rejects if no quorum
 * accepts the change in time.
 */
export async function addEtcdMember(
  machine: string,
  { directory, fleet, clock }: EtcdMemberDependencies,
): Promise<void> {
  const register = createEtcdRegister(toFleetSource(directory, fleet), clock);
  const { controlMachines, ports } = fleet();
  const urlOf = ({ address }: Fleet['controlMachines'][0]) => etcdPeerUrl(address, ports);
  const newMember = urlOf(controlMachines.find(({ name }) => name === machine)!);
  return retry(() => register.addMember(newMember, controlMachines.map(urlOf)));
}

/** Replaces this node's etcd member with a new one, which can start without files. Rejects if etcd has no quorum. */
export function renewEtcdMember({ directory, fleet, clock }: EtcdMemberDependencies): Promise<void> {
  const register = createEtcdRegister(toFleetSource(directory, fleet), clock);
  const { controlMachines, ports } = fleet();
  const voters = controlMachines.map(({ address }) => etcdPeerUrl(address, ports));
  return retry(() => register.renewMember(etcdPeerUrl(localControlPlaneNode(fleet())!.address, ports), voters));
}

/** Changes the address of this node's etcd member. Idempotent. Rejects if etcd has no quorum. */
export function moveEtcdMember(address: string, { directory, fleet, clock }: EtcdMemberDependencies): Promise<void> {
  const register = createEtcdRegister(toFleetSource(directory, fleet), clock);
  const { machine, ports } = fleet();
  return retry(() => register.moveMember(machine, etcdPeerUrl(address, ports))).catch((error: Error) => {
    throw new Error(`cannot update the etcd member ${machine}: ${error.message}. Run the command again`);
  });
}

/** Uses the default clock, whose timers keep a command's process alive. */
const retry = (work: () => Promise<void>): Promise<void> =>
  waitFor({ deadlineMs: timeoutMs, intervalMs: retryMs, tolerates: () => true }, work);
