/** Connects a fleet command to the cluster's API and its machine records. */
import { existsSync } from 'node:fs';
import { type MachineRecord, machineSecretName } from '../../schemas/fleet/machine-record.js';
import { commandLine } from '../../server/process/command-line.js';
import { ClusterClient } from '../../client/cluster-client.js';
import { FleetDirectory } from './fleet-directory.js';
import { FleetRecords } from './fleet-records.js';
import { describeLostAddress } from './own-address.js';

export interface MachinesOptions {
  readonly fleet: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly output?: string;
}

/** Throws one line if the machine does not exist. */
export async function getMachine(name: string, records: FleetRecords): Promise<MachineRecord> {
  const machine = await records.read<MachineRecord>(machineSecretName(name));
  if (machine) return machine.value;
  throw new Error(`machine ${name} not found: \`${commandLine('machines')}\` lists the cluster's machines`);
}

export async function withCluster<T>(
  { fleet, kubeconfig, context }: MachinesOptions,
  work: (records: FleetRecords, client: ClusterClient) => Promise<T>,
): Promise<T> {
  const directory = new FleetDirectory(fleet);
  const lostAddress = kubeconfig === undefined && directory.exists ? describeLostAddress(directory.read()) : undefined;
  if (lostAddress !== undefined) throw new Error(lostAddress);
  const own = directory.kubeconfig;
  const chosen = kubeconfig ?? (existsSync(own) ? own : undefined);
  const client = await ClusterClient.connect(
    { kubeconfig: chosen, context },
    { retry: 'throttled', isDirect: chosen === own },
  );
  try {
    return await work(new FleetRecords(client), client);
  } finally {
    client.close();
  }
}
