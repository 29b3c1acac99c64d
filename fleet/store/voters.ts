/** The voters of a fleet's control machines, when one of them is replaced or changes its address. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Clock } from '../../runtime/process/clock.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { type KnownFleet, registerOf } from '../failover/register-of.js';
import { voterUrl } from '../failover/server-settings.js';
import type { FleetFolder } from '../state/fleet-folder.js';

/** They refuse while they don't all know of each other, which a change before this one may have left so. */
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

/** Resolves when that machine's voter may begin, and one that is no control machine any more has no vote. Rejects where most of the others don't agree in time. */
export async function letVoterIn(machine: string, { folder, fleet, clock }: Place): Promise<void> {
  const register = registerOf(knownFleet(folder, fleet), clock);
  const { controlMachines, ports } = fleet();
  const urlOf = ({ address }: Fleet['controlMachines'][0]) => voterUrl(address, ports);
  const beginner = urlOf(controlMachines.find(({ name }) => name === machine)!);
  return retry(clock, () => register.letIn(beginner, controlMachines.map(urlOf)));
}

/** Gives this node's etcd member another address. Can be repeated. Rejects if etcd has no quorum. */
export function moveVoter(address: string, { folder, fleet, clock }: Place): Promise<void> {
  const register = registerOf(knownFleet(folder, fleet), clock);
  const { machine, ports } = fleet();
  return retry(clock, () => register.moveMember(machine, voterUrl(address, ports))).catch((error: Error) => {
    throw new Error(`cannot update the etcd member ${machine}: ${error.message}. Run the command again`);
  });
}

async function retry(clock: Clock, work: () => Promise<void>): Promise<void> {
  // Unlike the clock's timers, this pause keeps a command's process alive.
  for (const endMs = clock.monotonic() + patienceMs; ; await pause(retryMs)) {
    try {
      return await work();
    } catch (error) {
      if (clock.monotonic() > endMs) throw error;
    }
  }
}
