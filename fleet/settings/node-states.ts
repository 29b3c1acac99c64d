/** Fetches the settings revision that each control-plane node runs. */
import { describeWrongRole, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { fetchStatus, type SettingsStatus } from './settings-client.js';

export interface NodeState {
  readonly name: string;
  readonly address: string;
  readonly isNonVoting?: boolean;
  /** Absent if the node did not respond. */
  readonly status?: SettingsStatus;
  readonly error?: string;
}

/** The state of each control-plane node, this one first and the non-voting ones last. Throws unless this one votes. */
export function nodeStates(directory: FleetDirectory): Promise<readonly NodeState[]> {
  const fleet = directory.read();
  const own = localControlPlaneNode(fleet);
  if (!own) throw new Error(describeWrongRole(fleet, 'worker'));
  const voting = [own, ...fleet.controlMachines.filter((member) => member !== own)];
  const others = directory
    .readMachines()
    .flatMap(({ name, nonVoting }) => (nonVoting ? { name, address: nonVoting.address, isNonVoting: true } : []));
  const states = [...voting.map(({ name, address }) => ({ name, address })), ...others].map((node) =>
    fetchStatus(directory, node.address).then(
      (status): NodeState => ({ ...node, status }),
      (error: Error) => ({ ...node, error: error.message }),
    ),
  );
  return Promise.all(states);
}
