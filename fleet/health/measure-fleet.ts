/** Measures the control plane for a command, which works while the API is down. */
import { accessSync, constants } from 'node:fs';
import { ForegroundClock } from '../../runtime/process/clock.js';
import type { Fault, FleetHealth } from '../../schemas/fleet/fleet-health.js';
import { hasFailoverManagers, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { describeLostAddress } from '../state/own-address.js';
import { judgeFleet, judgeSurvivors } from './judge-fleet.js';
import { findLocalFaults } from './member-faults.js';
import { queryMemberHealth, queryNode } from './query-member-health.js';

/** Whether this machine is a voting node that has its address, and the user may read its credentials. */
export function canMeasure(directory: FleetDirectory): boolean {
  try {
    accessSync(directory.path('redisAdmin'), constants.R_OK);
    const fleet = directory.read();
    return localControlPlaneNode(fleet) !== undefined && describeLostAddress(fleet) === undefined;
  } catch {
    return false;
  }
}

/** Returns undefined unless `canMeasure`. */
export async function measureFleet(directory: FleetDirectory): Promise<FleetHealth | undefined> {
  if (!canMeasure(directory)) return undefined;
  const fleet = directory.read();
  return judgeFleet(fleet, await queryMemberHealth(fleet, directory));
}

/** The faults of this machine if it is a non-voting node, which `measureFleet` does not cover. Needs root. */
export async function measureNonVoting(directory: FleetDirectory): Promise<readonly Fault[]> {
  const fleet = directory.read();
  if (!fleet.nonVoting) return [];
  const node = { name: fleet.machine, address: fleet.nonVoting.address };
  const record = await queryNode(node, fleet, directory, new ForegroundClock());
  return record ? findLocalFaults(record) : [];
}

/** Returns a warning if the control plane of three nodes cannot do without this one. */
export async function describeOwnLoss(directory: FleetDirectory): Promise<string | undefined> {
  if (!canMeasure(directory) || !hasFailoverManagers(directory.read())) return undefined;
  const fleet = directory.read();
  const records = await queryMemberHealth(fleet, directory);
  // The others have carried on without a node that they have replaced, which then runs nothing.
  const own = records.get(fleet.machine);
  const isIdle = own !== undefined && Object.values(own.parts).every(({ isAnswering }) => !isAnswering);
  const { verdict, reasons } = judgeSurvivors(fleet.machine, fleet, records);
  if (verdict === 'safe' || isIdle) return undefined;
  return `Warning: without ${fleet.machine}, the cluster's API may stop, and its latest writes may be lost: ${reasons.join('; ')}.`;
}
