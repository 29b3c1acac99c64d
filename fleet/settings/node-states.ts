/** Fetches the settings revision that each control-plane node runs. */
import { localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { fetchStatus, SettingsNotServedError, type SettingsStatus } from './settings-client.js';

export interface NodeState {
  readonly name: string;
  readonly address: string;
  /** Absent if the node did not respond. */
  readonly status?: SettingsStatus;
  readonly error?: string;
  /** The node runs a release without fleet settings. */
  readonly isOutdated?: boolean;
}

/** The state of each control-plane node, this one first. Throws on a worker. */
export function nodeStates(directory: FleetDirectory): Promise<readonly NodeState[]> {
  const fleet = directory.read();
  const own = localControlPlaneNode(fleet);
  if (!own) throw new Error(`${fleet.machine} is a worker: run this command on a control-plane node`);
  const states = [own, ...fleet.controlMachines.filter((member) => member !== own)].map(({ name, address }) =>
    fetchStatus(directory, address).then(
      (status): NodeState => ({ name, address, status }),
      (error: Error) => ({ name, address, error: error.message, isOutdated: error instanceof SettingsNotServedError }),
    ),
  );
  return Promise.all(states);
}
