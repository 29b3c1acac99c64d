/** Updates etcd membership when a control-plane node is replaced or changes its address. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Clock } from '../../runtime/process/clock.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { type KnownFleet, registerOf } from '../failover/register-of.js';
import { voterUrl } from '../failover/server-settings.js';
import type { FleetFolder } from '../state/fleet-folder.js';

/** etcd rejects membership changes until all members are connected, which may take a while after a previous change. */
const patienceMs = 30_000;
const retryMs = 500;

interface Place {
  readonly folder: FleetFolder;
  readonly fleet: () => Fleet;
  readonly clock: Clock;
}

export const knownFleet = (folder: FleetFolder, fleet: () => Fleet = () => folder.read()): KnownFleet => ({
  get fleet() {
    return fleet();
  },
  secret: (name) => folder.secret(name),
});

/**
 * Adds the machine's etcd member and removes members that are no longer control-plane nodes. Rejects if no quorum
 * accepts the change in time.
 */
export async function letVoterIn(machine: string, { folder, fleet, clock }: Place): Promise<void> {
  const register = registerOf(knownFleet(folder, fleet), clock);
  const { controlMachines, ports } = fleet();
  const urlOf = ({ address }: Fleet['controlMachines'][0]) => voterUrl(address, ports);
  const beginner = urlOf(controlMachines.find(({ name }) => name === machine)!);
  return retry(clock, () => register.letIn(beginner, controlMachines.map(urlOf)));
}

/** Changes the address of this node's etcd member. Idempotent. Rejects if etcd has no quorum. */
export function moveVoter(address: string, { folder, fleet, clock }: Place): Promise<void> {
  const register = registerOf(knownFleet(folder, fleet), clock);
  const { machine, ports } = fleet();
  return retry(clock, () => register.moveMember(machine, voterUrl(address, ports))).catch((error: Error) => {
    throw new Error(`cannot update the etcd member ${machine}: ${error.message}. Run the command again`);
  });
}

async function retry(clock: Clock, work: () => Promise<void>): Promise<void> {
  // Unlike the clock's timers, this pause keeps the command's process alive.
  for (const endMs = clock.monotonic() + patienceMs; ; await pause(retryMs)) {
    try {
      return await work();
    } catch (error) {
      if (clock.monotonic() > endMs) throw error;
    }
  }
}
