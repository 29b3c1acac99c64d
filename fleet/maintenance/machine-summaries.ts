/** Lists the machines, each with the verdict on its loss. */
import type { ClusterClient } from '../../client/cluster-client.js';
import { hasCode } from '../../client/server-error.js';
import { lossOf } from '../../schemas/fleet/fleet-health.js';
import { summarizeMachine } from '../../schemas/fleet/machine-listing.js';
import type { MachineList, MachineSummary } from '../../schemas/fleet/machine-summary.js';
import type { Node } from '../../schemas/meta/object.js';
import { measureFleet } from '../health/measure-fleet.js';
import { asMachine, type MachinesOptions } from '../state/cluster-access.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { FleetRecords } from '../state/fleet-records.js';

/** A voting node of the cluster measures the verdicts now. Elsewhere they are the published ones. */
export async function readMachineSummaries(
  client: ClusterClient,
  options: MachinesOptions,
): Promise<readonly MachineSummary[]> {
  const machines = await readFromApi(client);
  if (machines.length === 0) return summarizeNodes(client);
  const directory = new FleetDirectory(options.fleet);
  const health = isOwnCluster(machines, directory) ? await measureFleet(directory) : undefined;
  return health ? machines.map((machine) => ({ ...machine, loss: lossOf(health, machine) })) : machines;
}

async function summarizeNodes(client: ClusterClient): Promise<readonly MachineSummary[]> {
  const items = await client.list<Node>('/api/v1/nodes');
  return items.map((node) => summarizeMachine(asMachine(node), () => node));
}

function isOwnCluster(machines: readonly MachineSummary[], directory: FleetDirectory): boolean {
  const fleet = directory.exists ? directory.read() : undefined;
  const own = fleet?.controlMachines.find(({ name }) => name === fleet.machine);
  return machines.some(({ name, address }) => name === own?.name && address === own.address);
}

/** A role may allow only the Secrets that hold the records. */
async function readFromApi(client: ClusterClient): Promise<readonly MachineSummary[]> {
  try {
    return (await client.get<MachineList>('/troupe/v1/machines')).machines;
  } catch (error) {
    if (!hasCode(error, 403)) throw error;
    const { value: machines } = await new FleetRecords(client).machines();
    const items = await client.list<Node>('/api/v1/nodes');
    const nodes = new Map(items.map((node) => [node.metadata.name, node]));
    return machines.map((machine) => summarizeMachine(machine, (name) => nodes.get(name)));
  }
}
