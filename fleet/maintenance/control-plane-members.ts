import {
  CONTROL_PLANE_NODES_MAX,
  hasFailoverManagers,
  isSameMachine,
  localControlPlaneNode,
} from '../../schemas/fleet/machines.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { FleetRecords } from '../state/fleet-records.js';
import type { MachinesOptions } from '../state/cluster-access.js';
import type { ControlPlaneMembers } from './quorum-rules.js';

/**
 * Reads the control plane's members from the cluster's records. Throws if there are three and this machine is not one
 * of them, because it then cannot query the failover managers.
 */
export async function readControlPlane(records: FleetRecords, options: MachinesOptions): Promise<ControlPlaneMembers> {
  const machines = (await records.machines()).value.filter(({ address }) => address !== undefined);
  const names = machines.map(({ name }) => name);
  if (names.length < CONTROL_PLANE_NODES_MAX) return { names, hasFailover: false };
  const directory = new FleetDirectory(options.fleet);
  const fleet = directory.exists ? directory.read() : undefined;
  const own = fleet && localControlPlaneNode(fleet);
  if (!own || !machines.some((member) => isSameMachine(own, member)))
    throw new Error(`this command must run on a control-plane node: use one of ${names.join(', ')}`);
  return { names, hasFailover: hasFailoverManagers(fleet) };
}
