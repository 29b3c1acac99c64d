/** Connects a fleet command to the cluster's API and its machine records. */
import path from 'node:path';
import { isSameMachine } from '../../schemas/fleet/machines.js';
import { type MachineRecord, machineSecretName } from '../../schemas/fleet/machine-record.js';
import { commandLine, followUpLine } from '../../server/process/command-line.js';
import type { Node } from '../../schemas/meta/object.js';
import { ClusterClient } from '../../client/cluster-client.js';
import { findCluster } from '../../client/find-cluster.js';
import { FleetDirectory } from './fleet-directory.js';
import { FleetRecords } from './fleet-records.js';
import { describeLostAddress } from './own-address.js';

export interface MachinesOptions {
  readonly fleet: string;
  readonly kubeconfig?: string;
  readonly data?: string;
  readonly context?: string;
  readonly output?: string;
}

/** Throws one line if the machine does not exist. */
export async function getMachine(name: string, records: FleetRecords): Promise<MachineRecord> {
  const machine = await records.read<MachineRecord>(machineSecretName(name));
  if (machine) return machine.value;
  if ((await records.machines()).value.length === 0)
    throw new Error(`machine ${name} not found: the cluster is not a fleet, so it has only nodes`);
  throw new Error(`machine ${name} not found: \`${followUpLine('machines')}\` lists the cluster's machines`);
}

/** A cluster that is not a fleet has no records of machines. There, each Node stands for a worker. */
export const asMachine = ({ metadata }: Node): MachineRecord => ({
  name: metadata.name,
  since: metadata.creationTimestamp ?? '',
  keys: {},
});

/** Like `getMachine`, but also works if the cluster is not a fleet. */
export async function getMachineOrNode(
  name: string,
  records: FleetRecords,
  client: ClusterClient,
): Promise<MachineRecord> {
  const machine = await records.read<MachineRecord>(machineSecretName(name));
  if (machine) return machine.value;
  if ((await records.machines()).value.length > 0) return getMachine(name, records);
  return asMachine(await client.get<Node>(`/api/v1/nodes/${encodeURIComponent(name)}`));
}

export async function withCluster<T>(
  { fleet, kubeconfig, data, context }: MachinesOptions,
  work: (records: FleetRecords, client: ClusterClient) => Promise<T>,
): Promise<T> {
  const directory = new FleetDirectory(fleet);
  const found = findCluster({ fleet, kubeconfig, data }, ['controlPlane']);
  const isOwn = found?.kubeconfigs[0] === directory.kubeconfig;
  const isNamed = (kubeconfig ?? data) !== undefined;
  const lostAddress = !isNamed && directory.exists ? describeLostAddress(directory.read()) : undefined;
  if (lostAddress !== undefined) throw new Error(lostAddress);
  const client = await ClusterClient.connect(
    isOwn ? { kubeconfig: directory.kubeconfig, context } : { kubeconfig, data, context },
    { retry: 'throttled', isDirect: isOwn },
  );
  try {
    return await work(new FleetRecords(client), client);
  } catch (error) {
    const { cause } = error as Error;
    if (!isOwn || (cause as NodeJS.ErrnoException | undefined)?.code !== 'ECONNREFUSED') throw error;
    const fix = `\`${commandLine('status')}\` shows what the cluster is waiting for`;
    throw new Error(`failed to connect to ${client.server}: ${fix}`, { cause });
  } finally {
    client.close();
  }
}

/** For commands that also use this machine's fleet file. Throws one line if the flags select another cluster. */
export async function assertOwnCluster(options: MachinesOptions): Promise<void> {
  const directory = new FleetDirectory(options.fleet);
  const { kubeconfig = directory.kubeconfig, context } = options;
  if (path.resolve(kubeconfig) === directory.kubeconfig && context === undefined) return;
  const { controlMachines } = directory.read();
  await withCluster(options, async (records, { server }) => {
    const { value: machines } = await records.machines();
    // Without `since`, which a restore changes.
    if (machines.some(({ name, address }) => controlMachines.some((own) => isSameMachine(own, { name, address }))))
      return;
    throw new Error(
      `${server} is not this machine's cluster: run this command on one of its control-plane nodes, or omit --kubeconfig and --context`,
    );
  });
}
